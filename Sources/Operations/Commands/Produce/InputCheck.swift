import Encoding
import KafkaProtocol

/// Notices by its first line that the input of `strom produce` is not what the user probably meant.
enum InputCheck {
    /// Returns a warning if the lines of such an input are no records, or if the separator would cut their keys.
    static func warning(about line: RawSpan, of command: Produce, _ syntax: LineSyntax) -> String? {
        let front: [UInt8] = line.extracting(first: 1 << 16).array
        let load: String =
            "`\(commandLine("table load", command.topic)) FILE` makes a record of each row"
        let text: [UInt8] = front.filter { $0 > 0x20 }
        if front.starts(with: "PAR1".utf8), front.contains(where: { $0 < 0x20 }) {
            return
                "the input looks like Parquet, whose lines are no records; strom.write in Python loads its rows"
        }
        if front.starts(with: [0x1f, 0x8b]) {
            return "the input looks like gzip, whose lines are no records; \(load)"
        }
        if !command.records,
            text.starts(with: "[{".utf8) && command.file != nil || text == [UInt8(ascii: "[")]
                || text == [UInt8(ascii: "{")]
        {
            return "each line becomes a record, but the input looks like one JSON document; \(load)"
        }
        if !syntax.hasKey, let name = command.file?.text.lowercased(),
            name.hasSuffix(".csv") || name.hasSuffix(".tsv")
        {
            return "each line becomes a record of text, the header too; \(load), with typed columns"
        }
        guard syntax.hasKey, front.first == UInt8(ascii: "{"),
            let key = (try? syntax.parts(of: line))?.key,
            JSON(reading: line.extracting(key).array) == nil
        else { return nil }
        var scanner: JSONScanner = JSONScanner(line)
        _ = scanner.value()
        return scanner.failure == nil
            ? "the separator cuts the JSON at the start of line 1; choose one that keys do not have, such as -K '\\t'"
            : nil
    }
}
