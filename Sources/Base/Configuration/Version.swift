/// The version of this binary.
package enum Version {
    package static let number = "0.5.0"
    /// The software name that this program's clients send to brokers (KIP-511).
    package static let software = "strom"
}
