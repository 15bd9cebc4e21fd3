import Encoding
package import Syscalls

/// A line of the log.
package struct LogLine: Sendable {
    package let time: Timestamp
    package let level: String
    /// The part of the broker that wrote the line.
    package let part: String
    package let message: String
    /// Named values that give the message its context.
    package let fields: [(String, String)]

    /// Returns the formatted line, with a trailing newline.
    package func rendered(as format: LogFormat) -> String {
        switch format {
        case .text: text + "\n"
        case .json: json.text + "\n"
        }
    }

    /// One line whatever the message holds: what comes from clients must not look like another line.
    private var text: String {
        var line = "\(time.iso8601) \(level.uppercased()) \(part): \(onOneLine(message))"
        for (name, value) in fields {
            line += " \(name)=\(quotedIfNeeded(value))"
        }
        return line
    }

    private var json: JSON {
        .object(
            [
                ("time", .string(time.iso8601)), ("level", .string(level)),
                ("part", .string(part)), ("message", .string(message)),
            ] + fields.map { ($0, .string($1)) })
    }

    private func quotedIfNeeded(_ value: String) -> String {
        let isPlain = value.unicodeScalars.allSatisfy { $0 != " " && $0 != "\"" && !$0.isControl }
        return isPlain && !value.isEmpty ? value : JSON.string(value).text
    }

    private func onOneLine(_ text: String) -> String {
        text.unicodeScalars.contains(where: \.isControl) ? JSON.string(text).text : text
    }
}
