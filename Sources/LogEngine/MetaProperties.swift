package import Bytes
package import Syscalls

/// What a data directory says of itself: the file `meta.properties`, with Kafka's keys.
package struct MetaProperties: Equatable, Sendable {
    package var nodeID: Int32
    /// Empty in files that Strom 0.1.0 wrote when the variable CLUSTER_ID was empty.
    package var clusterID: String
    /// The directory's own identifier, which the metadata names it by (KIP-858).
    package var directoryID: Uuid
    /// The identifiers that the directory had before: the metadata may still name it by one of them.
    package var formerIDs: [Uuid]
    /// Whether Apache Kafka has written the file, and the directory.
    package private(set) var isOfKafka = false
    /// Whether the directory may have a ``Journal``, which versions that know only format 1 would not replay.
    package var hasJournal = false
    /// Whether `strom serve --testing` has made the directory.
    package var isForTesting: Bool = false
    /// The length of a journal's file while it takes entries; 0 if its writer has promised none.
    var journalFileBytes: Int = 0
    /// Whether the journal has made its second file, so that a start must find that too.
    var hasSecondJournalFile: Bool = false

    package init(
        nodeID: Int32, clusterID: String, directoryID: Uuid, formerIDs: [Uuid] = []
    ) {
        self.nodeID = nodeID
        self.clusterID = clusterID
        self.directoryID = directoryID
        self.formerIDs = formerIDs
    }

    /// The name of the file, in the root of the data directory.
    package static let fileName = "meta.properties"
    /// The version of Kafka's file.
    private static let version = 1
    /// The versions of the files that Strom writes; a directory of a newer one is not opened.
    private static let (format, formatWithJournal) = (1, 2)

    private static let formerKey = "strom.former.directory.ids"
    private static let journalKey: String = "strom.journal.file.bytes"
    private static let filesKey: String = "strom.journal.files"
    private static let testingKey: String = "strom.testing"

    /// The text of the file.
    package var text: String {
        let former = formerIDs.map(\.description).joined(separator: ",")
        let journal: String =
            (journalFileBytes > 0 ? "\(Self.journalKey)=\(journalFileBytes)\n" : "")
            + (hasSecondJournalFile ? "\(Self.filesKey)=2\n" : "")
        let testing: String = isForTesting ? "\(Self.testingKey)=true\n" : ""
        return """
            cluster.id=\(clusterID)
            directory.id=\(directoryID)
            node.id=\(nodeID)
            strom.format=\(hasJournal ? Self.formatWithJournal : Self.format)
            \(former.isEmpty ? "" : "\(Self.formerKey)=\(former)\n")\(journal)\(testing)version=\(Self.version)

            """
    }

    /// Reads the text of a file.
    package init(_ text: String) throws(DirectoryError) {
        var values: [Substring: Substring] = [:]
        for line in text.split(whereSeparator: \.isNewline) where line.first != "#" {
            guard let equals = line.firstIndex(of: "=") else { continue }
            let value = line[line.index(after: equals)...].drop(while: \.isWhitespace)
            let blanks = value.reversed().prefix(while: \.isWhitespace).count
            values[line[..<equals]] = value.dropLast(blanks)
        }
        // Brokers that used ZooKeeper had a version of their own.
        guard values["broker.id"] == nil else { throw .writtenWithZooKeeper }
        isOfKafka = values["strom.format"] == nil
        let format = values["strom.format"].map { Int($0) ?? .max } ?? 0
        guard format <= Self.formatWithJournal else { throw .newerFormat(format) }
        hasJournal = format == Self.formatWithJournal
        journalFileBytes = values[Self.journalKey[...]].flatMap { Int($0) } ?? 0
        hasSecondJournalFile = values[Self.filesKey[...]] == "2"
        isForTesting = values[Self.testingKey[...]] == "true"
        // Kafka before 3.7 gave directories no id.
        let directory = values["directory.id"].map { Uuid(String($0)) } ?? (isOfKafka ? .zero : nil)
        guard values["version"].map({ Int($0) == Self.version }) == true,
            let node = values["node.id"].flatMap({ Int32($0) }),
            let cluster = values["cluster.id"], let directory
        else { throw .damaged(Self.fileName) }
        let former = values[Self.formerKey[...]]?.split(separator: ",") ?? []
        nodeID = node
        clusterID = String(cluster)
        directoryID = directory
        formerIDs = former.compactMap { Uuid(String($0)) }
    }
}

extension MetaProperties {
    /// The file of a directory; nil if there is none.
    package static func load(from disk: any Disk) throws(Errno) -> MetaProperties? {
        guard let bytes = try CheckpointFile.read(fileName, on: disk) else { return nil }
        guard let properties = try? MetaProperties(String(decoding: bytes, as: UTF8.self)) else {
            throw .invalidArgument
        }
        return properties
    }

    /// Raises the format of a directory before its journal begins, or lowers it when that is gone (`nil`).
    static func note(journalFileBytes: Int?, hasSecondFile: Bool = false, on disk: any Disk)
        throws(Errno)
    {
        let hasJournal: Bool = journalFileBytes != nil
        guard var properties = try load(from: disk), hasJournal || properties.hasJournal else {
            return
        }
        // A killed process may have left its last change to this file or to the journal's files unsynced.
        try disk.syncDirectory("")
        let before: MetaProperties = properties
        properties.hasJournal = hasJournal
        properties.journalFileBytes = journalFileBytes ?? 0
        properties.hasSecondJournalFile = hasSecondFile
        guard properties != before else { return }
        try CheckpointFile.replace(fileName, with: Array(properties.text.utf8), on: disk)
    }
}
