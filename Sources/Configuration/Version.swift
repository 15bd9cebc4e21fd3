/// The version of this binary.
package enum Version {
    package static let number = "0.2.0"
    /// The name that brokers are told (KIP-511).
    package static let software = "strom"
}
