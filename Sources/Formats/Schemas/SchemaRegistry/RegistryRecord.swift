/// A record of the topic `_schemas`.
package struct RegistryRecord: Equatable, Sendable {
    package let key: [UInt8]
    /// Nil for a tombstone.
    package let value: [UInt8]?
    /// When it was written, in milliseconds since 1970; nil until then.
    let timestamp: Int64?

    package init(key: [UInt8], value: [UInt8]?, timestamp: Int64? = nil) {
        self.key = key
        self.value = value
        self.timestamp = timestamp
    }
}
