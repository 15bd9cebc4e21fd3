import UserInput

extension KeyValue {
    /// The setting as brokers read it: `retention.ms=7d` has its value in milliseconds, and `segment.bytes=1GiB` in bytes.
    ///
    /// It prints the value that it has understood.
    package var withoutUnit: KeyValue {
        guard let number = numberOfUnits else { return self }
        Notice.print("\(key)=\(value) is \(number)")
        return KeyValue(key: key, value: "\(number)")
    }

    /// The milliseconds or bytes of a value that has a unit; nil for any other.
    package var numberOfUnits: Int64? {
        guard value.last?.isLetter == true else { return nil }
        if key.hasSuffix(".ms") { return (try? LengthOfTime(value))?.milliseconds }
        return key.hasSuffix(".bytes") ? ByteCount.read(value) : nil
    }

    /// The log level as brokers read it: in capitals, and `WARN` for `warning`.
    package var withLogLevel: KeyValue {
        let level = value.uppercased()
        return KeyValue(key: key, value: level == "WARNING" ? "WARN" : level)
    }
}
