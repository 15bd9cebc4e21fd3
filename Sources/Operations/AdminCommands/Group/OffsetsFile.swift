import Commands
import Configuration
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
        var offsets: [FileOffset] = []
        var separator: Character?
        let bytes: [UInt8] = try TextFile.bytes(of: path, within: .partitions)
        try TextFile.forEachLine(in: bytes) { number, line throws(Failure) in
            guard !line.has("#", at: 0) else { return }
            // No line of offsets is nearly as long, and a message shows less.
            let text: String = line.extracting(first: 1 << 16).string
            guard !text.hasPrefix("sep=") else { return }
            let isFirst: Bool = separator == nil
            let own: Character = separator ?? ",;\t".first(where: text.contains) ?? ","
            separator = own
            var fields = CSV.fields(of: text, separator: own)
            while fields.last?.isEmpty == true { fields.removeLast() }
            let isHeading = isFirst && fields.last?.lowercased() == "offset"
            guard !fields.isEmpty, !isHeading else { return }
            guard line.byteCount < 1 << 16, let offset = offset(fields) else {
                throw Failure(
                    "\(path.text): line \(number) is not topic,partition,offset: \(text.prefix(300))"
                )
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
        try PartitionsFile.entries(of: path, reading: ["offset"]) { entry throws(Failure) in
            FileOffset(
                partition: entry.partition,
                offset: try entry.item.value("offset", "a whole number", \.integer))
        }
    }
}
