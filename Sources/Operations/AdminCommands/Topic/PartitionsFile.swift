import Commands
import Configuration
import Encoding
import KafkaClient
import Syscalls

/// The JSON files of Kafka's tools: `{"version": 1, "partitions": [{"topic": "orders", "partition": 0, …}]}`.
enum PartitionsFile {
    /// An item of the file's list.
    struct Item {
        fileprivate let json: JSON
        /// For messages: `moves.json: entry 3 of "partitions"`.
        let place: String

        /// The member with this name, as `convert` takes it.
        ///
        /// - Throws: a failure that says what was expected, if `convert` returns nil.
        func value<Value>(
            _ name: String, _ expected: String, _ convert: (JSON) -> Value?
        ) throws(Failure) -> Value {
            if let value = json[name].flatMap(convert) { return value }
            let found = json[name].map { ", not \($0.text.prefix(60))" } ?? ""
            throw PartitionsFile.wrong("\(place) needs \"\(name)\": \(expected)\(found)")
        }

        /// The names of the members that have no effect: those that are not `known`, and those that are there twice.
        fileprivate func ignoredMembers(beside known: [String]) -> [String] {
            var seen: Set<String> = []
            return (json.members ?? []).compactMap { name, _ in
                guard known.contains(name) else { return JSON.string(name).text }
                return seen.insert(name).inserted ? nil : "a repeated \"\(name)\""
            }
        }

        fileprivate func topic() throws(Failure) -> String {
            try value("topic", "a name in quotation marks", \.string)
        }
    }

    /// An item that names a partition.
    struct Entry {
        let partition: PartitionName
        let item: Item

        /// The brokers that the partition is to have.
        func replicas() throws(Failure) -> [Int32] {
            try item.value("replicas", "a list of different broker IDs") { json in
                guard let items = json.items, !items.isEmpty else { return nil }
                let ids = items.compactMap(\.index)
                return Set(ids).count == items.count ? ids : nil
            }
        }

        /// The data directories that are named for the replicas, by broker.
        func directories() throws(Failure) -> [Int32: String] {
            guard item.json["log_dirs"] != nil else { return [:] }
            let brokers = try replicas()
            let paths = try item.value("log_dirs", "a path or \"any\" for each replica") { json in
                let paths = json.items?.compactMap(\.string)
                return paths?.count == brokers.count && paths?.count == json.items?.count
                    ? paths : nil
            }
            return Dictionary(
                uniqueKeysWithValues: zip(brokers, paths).filter { $1 != anyDirectory })
        }
    }

    /// Stands for a data directory that the broker chooses.
    static let anyDirectory = "any"

    /// The members of an entry in a plan of moves, beside its topic and its partition.
    static let planMembers: [String] = ["replicas", "log_dirs"]

    /// The partitions, each with all that its entry says; it warns of members that the caller is not `reading`.
    static func entries(of path: FilePath, reading members: [String]) throws(Failure) -> [Entry] {
        var entries: [Entry] = []
        var seen: Set<PartitionName> = []
        for item in try items("partitions", of: path, reading: ["topic", "partition"] + members) {
            let partition = PartitionName(
                try item.topic(), try item.value("partition", "a number from 0 on", \.index))
            guard seen.insert(partition).inserted else {
                throw Failure("\(item.place): the file contains \(partition) twice")
            }
            entries.append(Entry(partition: partition, item: item))
        }
        return entries
    }

    /// The names in `{"version": 1, "topics": [{"topic": "orders"}]}`.
    static func topics(of path: FilePath) throws(Failure) -> [String] {
        var topics: [String] = []
        for item in try items("topics", of: path, reading: ["topic"]) {
            let topic = try item.topic()
            guard !topics.contains(topic) else {
                throw Failure("\(item.place): the file contains \(topic) twice")
            }
            topics.append(topic)
        }
        return topics
    }

    private static func items(_ list: String, of path: FilePath, reading members: [String])
        throws(Failure) -> [Item]
    {
        let bytes = try TextFile.bytes(of: path, within: .partitions)
        let json: JSON
        do {
            json = try JSON.read(bytes)
        } catch {
            throw wrong(
                "\(path.text): line \(error.line), column \(error.column) is not valid JSON")
        }
        let file = Item(json: json, place: path.text)
        if json["version"] != nil {
            try file.value("version", "the number 1") { $0.integer == 1 ? () : nil }
        }
        let items: [Item] = try file.value(list, "a list", \.items).enumerated().map {
            index, json in
            Item(json: json, place: "\(path.text): entry \(index + 1) of \"\(list)\"")
        }
        let ignored: [String] =
            file.ignoredMembers(beside: ["version", list])
            + items.flatMap { $0.ignoredMembers(beside: members) }
        if !ignored.isEmpty {
            let names: String = Set(ignored).sorted().joined(separator: ", ")
            Notice.print("warning: \(path.text): this command ignores \(names)")
        }
        return items
    }

    private static func wrong(_ sentence: String) -> Failure {
        Failure(sentence, advice: "The --help of this command shows the format of Kafka's tool.")
    }
}

extension JSON {
    /// The number of a partition or a broker.
    fileprivate var index: Int32? { integer.flatMap { $0 < 0 ? nil : Int32(exactly: $0) } }
}
