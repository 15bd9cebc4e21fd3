internal import ArgumentParser
import Encoding
import RecordText
import SchemaCore

/// How records become bytes on standard output.
enum RecordPrinter {
    case json
    case fields
    case tokens(RecordFormat)
    case kafka(KafkaFormat)

    /// Reads the text of `--format`.
    init(format text: String) throws {
        guard let format = RecordFormat(text) else {
            throw ValidationError("--format contains an unknown token; see --help.")
        }
        self = .tokens(format)
    }

    /// Appends the bytes of a record to those of others.
    func write(_ record: PrintedRecord, to lines: inout JSONWriter) {
        if case .json = self { return record.write(to: &lines) }
        let own: [UInt8] = bytes(of: record)
        lines.write(verbatim: unsafe own.span.bytes)
    }

    /// The bytes of a record; a terminal is spared control characters.
    func bytes(of record: PrintedRecord) -> [UInt8] {
        switch self {
        case .json: return record.jsonLine()
        case .fields: return Array(((record.fields ?? "") + "\n").utf8)
        case .tokens(let format): return format.bytes(of: record, forTerminal: Output.isTerminal)
        case .kafka(let format):
            let bytes = format.bytes(of: record)
            return Output.isTerminal ? bytes.printable : bytes
        }
    }
}
