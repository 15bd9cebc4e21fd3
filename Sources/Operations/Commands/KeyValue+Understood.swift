import Administration

extension KeyValue {
    /// The setting as brokers read it: `retention.ms=7d` has its value in milliseconds, and `segment.bytes=1GiB` in bytes.
    ///
    /// It prints the value that it has understood.
    package var withoutUnit: KeyValue {
        let number: String = SettingUnits.plain(value, of: key)
        guard number != value else { return self }
        Notice.print("\(key)=\(value) is \(number)")
        return KeyValue(key: key, value: number)
    }

    /// The log level as brokers read it: in capitals, and `WARN` for `warning`.
    package var withLogLevel: KeyValue {
        let level = value.uppercased()
        return KeyValue(key: key, value: level == "WARNING" ? "WARN" : level)
    }
}
