import UserInput

/// The units that commands, cluster files and the HTTP API accept in the values of settings; brokers read only numbers.
package enum SettingUnits {
    /// Returns `7d` of `retention.ms` in milliseconds, `1GiB` of `segment.bytes` in bytes, and any other value as it is.
    package static func plain(_ value: String, of key: String) -> String {
        guard value.last?.isLetter == true else { return value }
        let number: Int64? =
            key.hasSuffix(".ms")
            ? (try? LengthOfTime(value))?.milliseconds
            : key.hasSuffix(".bytes") ? ByteCount.read(value) : nil
        return number.map { "\($0)" } ?? value
    }
}
