package import LogEngine
internal import Syscalls

/// Describes the files of a data directory, one line for each item (docs/reference/log-dump.md).
///
/// It changes nothing, and reads past damage as far as it can. `compat-tests/lib/read_log.py` is an independent
/// implementation, whose output must be equal byte for byte.
package struct LogDump {
    private let disk: any Disk
    /// Whether the dump shows each record, or only the batch headers.
    private let includesRecords: Bool

    package init(of disk: any Disk, includesRecords: Bool = true) {
        self.disk = disk
        self.includesRecords = includesRecords
    }

    /// Dumps a file, or all files in and below a directory, in the byte order of their names.
    ///
    /// Lines are emitted as they are read; `emit` may throw to stop the dump.
    package func run(_ path: String = "", _ emit: (DumpLine) throws -> Void) throws {
        guard let entries = try entries(of: path) else { return try dumpFile(path, emit) }
        for entry in entries {
            let inner = path.isEmpty ? entry.name : "\(path)/\(entry.name)"
            do {
                if entry.isDirectory { try run(inner, emit) } else { try dumpFile(inner, emit) }
            } catch let error as Errno where error == .noSuchFile {
                // A running broker has deleted it meanwhile.
            }
        }
    }

    /// What is in a directory; nil for a file.
    private func entries(of path: String) throws(Errno) -> [DirectoryEntry]? {
        do throws(Errno) {
            return try disk.list(path)
        } catch .notDirectory {
            return nil
        }
    }

    private func dumpFile(_ path: String, _ emit: (DumpLine) throws -> Void) throws {
        let name = path.split(separator: "/").last.map(String.init) ?? path
        let (kind, baseOffset) = DumpedFile.named(name)
        let file = try disk.open(path, .read)
        let byteCount = try file.size()
        try emit(.file(path: path, kind: kind, byteCount: byteCount))

        switch kind {
        case .segment, .metadataSnapshot:
            try dumpBatches(of: file, byteCount, emit)
        case .offsetIndex:
            try Self.dumpOffsetIndex(file.bytes(), baseOffset, emit)
        case .timeIndex:
            try Self.dumpTimeIndex(file.bytes(), baseOffset, emit)
        case .transactionIndex:
            try Self.dumpTransactionIndex(file.bytes(), emit)
        case .producerSnapshot:
            try Self.dumpSnapshot(file.bytes(), at: baseOffset, emit)
        case .epochs:
            try Self.dumpEpochs(file.bytes(), emit)
        case .offsets:
            try Self.dumpOffsets(file.bytes(), emit)
        case .properties:
            let separator: Character = name == "meta.properties" ? "=" : ":"
            try Self.dumpProperties(file.bytes(), separator, emit)
        case .text:
            try emit(.text(file.bytes()))
        case .other:
            break
        }
    }

    private func dumpBatches(
        of file: any DiskFile, _ byteCount: Int, _ emit: (DumpLine) throws -> Void
    ) throws {
        var position = 0
        while position < byteCount {
            switch try SegmentPiece.read(file, at: position, of: byteCount) {
            case .zeros:
                return try emit(.zeros(position: position, byteCount: byteCount - position))
            case .unreadable(let reason):
                return try emit(
                    .unreadable(
                        position: position, byteCount: byteCount - position, reason: reason))
            case .batch(let header, let bytes, let isRight):
                try emit(.batch(position: position, header, checksumIsRight: isRight))
                if includesRecords, isRight {
                    try Self.dumpRecords(of: header, bytes, at: position, emit)
                }
                position += bytes.count
            }
        }
    }
}
