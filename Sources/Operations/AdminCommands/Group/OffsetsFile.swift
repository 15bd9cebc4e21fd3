import Commands
import Encoding
import KafkaClient
import Syscalls
import TableFiles

/// An offset for a partition, as a file gives it.
struct FileOffset: Equatable {
    /// Nil if the file names no groups.
    var group: String?
    let partition: PartitionName
    let offset: Int64
}

/// Files with the offsets of partitions, in the formats of Kafka's tools.
enum OffsetsFile {
    /// Reads lines `topic,partition,offset` or `group,topic,partition,offset`.
    ///
    /// Spreadsheets write semicolons or tabs, the names of the columns, and separators without values.
    static func csv(_ path: FilePath) throws(Failure) -> [FileOffset] {
        let lines = try TextFile.lines(of: path).filter { line in
            !line.text.hasPrefix("#") && !line.text.hasPrefix("sep=")
        }
        let separator = ",;\t".first { lines.first?.text.contains($0) ?? false } ?? ","
        var offsets: [FileOffset] = []
        for (number, text) in lines {
            var fields = CSV.fields(of: text, separator: separator)
            while fields.last?.isEmpty == true { fields.removeLast() }
            let isHeading = number == lines.first?.number && fields.last?.lowercased() == "offset"
            guard !fields.isEmpty, !isHeading else { continue }
            guard let offset = offset(fields) else {
                throw Failure(
                    "\(path.text): line \(number) is not topic,partition,offset: \(text)")
            }
            offsets.append(offset)
        }
        return offsets
    }

    private static func offset(_ fields: [String]) -> FileOffset? {
        guard fields.count == 3 || fields.count == 4, let offset = Int64(fields[fields.count - 1]),
            let partition = Int32(fields[fields.count - 2]), offset >= 0, partition >= 0
        else { return nil }
        return FileOffset(
            group: fields.count == 4 ? fields[0] : nil,
            partition: PartitionName(fields[fields.count - 3], partition), offset: offset)
    }

    /// Reads the file of kafka-delete-records, where each partition has an `offset`.
    static func json(_ path: FilePath) throws(Failure) -> [FileOffset] {
        var offsets: [FileOffset] = []
        for entry in try PartitionsFile.entries(of: path, reading: ["offset"]) {
            let offset = try entry.item.value("offset", "a whole number", \.integer)
            offsets.append(FileOffset(partition: entry.partition, offset: offset))
        }
        return offsets
    }
}
