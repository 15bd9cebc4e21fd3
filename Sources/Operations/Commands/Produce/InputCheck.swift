import Encoding
import KafkaProtocol
import Syscalls

/// Notices by its first line that the input of `strom produce` is not what the user probably meant.
enum InputCheck {
    /// Refuses an input whose lines are no records, or whose keys the separator would cut; warns if it only may be so.
    static func check(_ line: RawSpan, of command: Produce, _ syntax: LineSyntax) throws(Failure) {
        let front: [UInt8] = line.extracting(first: 1 << 16).array
        let load: String =
            "`\(commandLine("table load", command.topic)) FILE` makes a record of each row"
        let text: [UInt8] = front.filter { $0 > 0x20 }
        if front.starts(with: "PAR1".utf8), front.contains(where: { $0 < 0x20 }) {
            throw Failure(
                "the input looks like Parquet, whose lines are no records",
                advice:
                    "strom.write in Python loads its rows. --whole writes the file as one record.")
        }
        if front.starts(with: [0x1f, 0x8b]) {
            throw Failure(
                "the input looks like gzip, whose lines are no records",
                advice: "\(load). --whole writes the file as one record.")
        }
        if !command.records,
            text.starts(with: "[{".utf8) && command.file != nil || text == [UInt8(ascii: "[")]
                || text == [UInt8(ascii: "{")]
        {
            return Notice.print(
                "warning: each line becomes a record, but the input looks like one JSON document; \(load)"
            )
        }
        if !command.records, !command.options.json, (try? KcatLine.record(in: line)) != nil {
            return Notice.print(
                "warning: each line becomes a value, but the input looks like that of `kcat -J`; --records reads its keys, values and headers"
            )
        }
        if !command.records, front.contains(0) {
            return Notice.print(
                "warning: each line becomes a record, but the input looks binary; --whole writes it as one"
            )
        }
        if !syntax.hasKey, let name = command.file?.text.lowercased(),
            name.hasSuffix(".csv") || name.hasSuffix(".tsv")
        {
            return Notice.print(
                "warning: each line becomes a record of text, the header too; \(load), with typed columns"
            )
        }
        guard syntax.hasKey, front.first == UInt8(ascii: "{"),
            let key = (try? syntax.parts(of: line))?.key,
            JSON(reading: line.extracting(key).array) == nil
        else { return }
        var scanner: JSONScanner = JSONScanner(line)
        _ = scanner.value()
        guard scanner.failure == nil else { return }
        throw Failure(
            "the separator cuts the JSON at the start of line 1",
            advice: "Choose one that keys do not have, such as -K '\\t'.")
    }
}
