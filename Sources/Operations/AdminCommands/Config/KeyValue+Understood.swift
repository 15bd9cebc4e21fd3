import Commands
import UserInput

extension KeyValue {
    /// The setting as brokers read it: `retention.ms=7d` has its value in milliseconds.
    ///
    /// It prints the value that it has understood.
    var withMilliseconds: KeyValue {
        guard key.hasSuffix(".ms"), Int64(value) == nil, let duration = try? LengthOfTime(value)
        else { return self }
        Notice.print("\(key)=\(value) is \(duration.milliseconds)")
        return KeyValue(key: key, value: "\(duration.milliseconds)")
    }

    /// The log level as brokers read it: in capitals, and `WARN` for `warning`.
    var withLogLevel: KeyValue {
        let level = value.uppercased()
        return KeyValue(key: key, value: level == "WARNING" ? "WARN" : level)
    }
}
