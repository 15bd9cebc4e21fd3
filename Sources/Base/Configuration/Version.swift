/// The version of this binary.
package enum Version {
    package static let number = "0.7.0"
    /// The software name that this program's clients send to brokers (KIP-511).
    package static let software = "strom"

    /// What a build without full optimization says about itself; it is nil in a release build.
    ///
    /// `scripts/require-release` recognizes such a build by the words "quick build".
    package static var quickBuildNotice: String? {
        #if DEBUG
        "this is a quick build, not for production or for measuring; "
            + "`make release` builds the optimized program"
        #else
        nil
        #endif
    }
}
