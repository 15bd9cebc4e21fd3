internal import ArgumentParser
import ClusterGroups
import ClusterMetadata
import ClusterShares
import Commands
import LogEngine
import SegmentDump
import Syscalls

/// `strom log dump`.
struct LogDumpCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "dump",
        abstract: "Show the contents of segments, indexes, snapshots and checkpoints.",
        discussion: """
            Takes a data directory, the directory of a partition, or a file. It changes
            nothing and needs no broker. If something is damaged it continues as far as
            it can, and fails at the end. docs/reference/log-dump.md has an example.

            EXAMPLES
              strom log dump strom-data
              strom log dump strom-data/orders-0 --no-records
              strom log dump strom-data/__cluster_metadata-0 --json
            """)

    @Argument(help: "The directories or files.", completion: .file())
    var paths: [FilePath]

    @Flag(help: "Print JSON, one object per line.")
    var json = false

    @Flag(help: "Show batches without their records.")
    var noRecords = false

    func run() throws {
        var damaged = 0
        try Each.of(paths) { path in damaged += try dump(path) }
        guard damaged == 0 else {
            throw Failure(
                damaged == 1 ? "1 entry is damaged" : "\(damaged) entries are damaged",
                advice: json
                    ? "Look for \"crcIsRight\":false and \"unreadable\"."
                    : "Look for WRONG CHECKSUM and \"cannot be read\".")
        }
    }

    /// Prints the contents of a file, or of all files in a directory.
    ///
    /// - Returns: how many entries are damaged.
    private func dump(_ path: FilePath) throws -> Int {
        let place = try DumpTarget(path)
        let dump = LogDump(of: PosixDisk(root: place.root), includesRecords: !noRecords)
        for line in JournalNotices.lines(for: place) { Notice.print(line) }
        var output = ByteOutput()
        var isMetadata: Bool = false
        var folder: Substring = ""
        var damaged = 0
        do {
            try dump.run(place.name) { line in
                if case .file(let path, _, _) = line {
                    isMetadata = isOfMetadataLog(path, in: place.root)
                    folder = "\(place.root)/\(path)".split(separator: "/").dropLast().last ?? ""
                }
                if line.isDamaged { damaged += 1 }
                let text = printed(line, isMetadata: isMetadata, in: folder)
                try output.add(Array(((Output.isTerminal ? text.printable : text) + "\n").utf8))
            }
        } catch let error as Errno {
            try output.flush()
            throw Failure("cannot read \(path.text): \(error)")
        }
        try output.flush()
        return damaged
    }

    /// Metadata, share state and streams groups are decoded for people only: JSON has each value as it is stored.
    private func printed(_ line: DumpLine, isMetadata: Bool, in folder: Substring) -> String {
        guard !json else { return line.json }
        guard case .record(let record) = line else { return line.text }
        var words: String?
        if isMetadata, let value = record.value { words = MetadataRecordText(value)?.text }
        if folder.hasPrefix(TopicName.shareGroupState + "-"), let key = record.key {
            words = shareStateText(key: key, value: record.value)
        }
        if folder.hasPrefix(TopicName.consumerOffsets + "-"), let key = record.key {
            words = StreamsGroupRecord.text(key: key, value: record.value)
        }
        return words.map { "    \(record.offset) at \(record.timestamp): \($0)" } ?? line.text
    }
}
