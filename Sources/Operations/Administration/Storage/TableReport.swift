import Configuration
package import Encoding
package import KafkaMessages
import Syscalls

/// A broker's description of a table; -1 stands for an unknown number.
package typealias TableReport = AskLakeResponse.Tables

extension TableReport {
    /// Throws if the table cannot be dropped: its topic still has `strom.lake`, or it is another table's history.
    package func requireUnfilled() throws {
        if let history = TableHistory(rawValue: mode) {
            throw Failure(
                "\(name) is a history, which goes only with its table",
                advice: "`strom lake drop \(name.dropLast(history.suffix.count))` deletes both.")
        }
        guard !formats.isEmpty else { return }
        throw Failure(
            "the topic \(topic) still fills the table",
            advice: "First run `strom config delete --topic \(topic) strom.lake`.")
    }

    /// False for a table of a restore or of an external catalog, which a drop only forgets.
    package var ownsFiles: Bool { outsideName == nil && state != "inherited" }

    /// As commands and the HTTP API show it.
    package var json: JSON {
        let counts: [(String, Int64)] = [
            ("version", version), ("committer", Int64(committer)), ("commitTimeMs", commitTimeMs),
            ("rows", rows), ("files", files), ("bytes", bytes), ("snapshots", Int64(snapshots)),
            ("badRecords", badRecords), ("lostOffsets", lostOffsets), ("lag", lag),
            ("filesWithoutDefaults", filesWithoutDefaults),
        ]
        let splits: [JSON] = splitFields.map {
            .object([
                ("columns", .array($0.columns.map(JSON.string))), ("reason", .string($0.reason)),
            ])
        }
        var members: [(String, JSON)] = [
            ("table", .string(name)), ("topic", .string(topic)), ("state", .string(state)),
            ("location", location.isEmpty ? .null : .string(location)),
            ("formats", .array(formats.map(JSON.string))),
            ("mode", mode.isEmpty ? .null : .string(mode)),
            ("nextOffsets", .array(nextOffsets.map(JSON.int))), ("splitFields", .array(splits)),
            ("remarks", .array(remarks.map(JSON.string))),
        ]
        members += counts.map { ($0, $1 < 0 ? .null : .int($1)) }
        return .object(members + [("outsideName", JSON(outsideName)), ("error", JSON(lastError))])
    }
}
