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

    /// An entry with a long path for each of many replicas is far smaller.
    private static let maxEntryBytes: Int = 64 << 10
    /// A warning names at most so many members.
    private static let maxIgnoredCount: Int = 100

    /// Returns what `take` makes of each partition's entry; it warns of members that the caller is not `reading`.
    static func entries<Value>(
        of path: FilePath, reading members: [String], _ take: (Entry) throws(Failure) -> Value
    ) throws(Failure) -> [Value] {
        var seen: Set<PartitionName> = []
        return try items("partitions", of: path, reading: ["topic", "partition"] + members) {
            item throws(Failure) in
            let partition = PartitionName(
                try item.topic(), try item.value("partition", "a number from 0 on", \.index))
            guard seen.insert(partition).inserted else {
                throw Failure("\(item.place): the file contains \(partition) twice")
            }
            return try take(Entry(partition: partition, item: item))
        }
    }

    /// The names in `{"version": 1, "topics": [{"topic": "orders"}]}`.
    static func topics(of path: FilePath) throws(Failure) -> [String] {
        var seen: Set<String> = []
        return try items("topics", of: path, reading: ["topic"]) { item throws(Failure) in
            let topic = try item.topic()
            guard seen.insert(topic).inserted else {
                throw Failure("\(item.place): the file contains \(topic) twice")
            }
            return topic
        }
    }

    /// Builds one item at a time, so that a file of another kind is refused before it takes much memory.
    private static func items<Value>(
        _ list: String, of path: FilePath, reading members: [String],
        _ take: (Item) throws(Failure) -> Value
    ) throws(Failure) -> [Value] {
        let bytes: [UInt8] = try TextFile.bytes(of: path, within: .partitions)
        let (file, start) = try outline(of: bytes, in: path, list: list)
        if file.json["version"] != nil {
            try file.value("version", "the number 1") { $0.integer == 1 ? () : nil }
        }
        _ = try file.value(list, "a list", \.items)
        var ignored: Set<String> = Set(file.ignoredMembers(beside: ["version", list]))
        defer {
            if !ignored.isEmpty {
                let names: String = ignored.sorted().joined(separator: ", ")
                Notice.print("warning: \(path.text): this command ignores \(names)")
            }
        }
        var scanner: JSONScanner = unsafe JSONScanner(bytes.span.bytes, maxDepth: JSON.maxDepth)
        scanner.position = start
        guard scanner.enter("[") else { return [] }
        var values: [Value] = []
        repeat {
            let place: String = "\(path.text): entry \(values.count + 1) of \"\(list)\""
            guard let json = scanner.tree(maxBytes: maxEntryBytes) else {
                throw wrong("\(place) has more than \(maxEntryBytes >> 10) KiB")
            }
            let item: Item = Item(json: json, place: place)
            if ignored.count < maxIgnoredCount {
                ignored.formUnion(item.ignoredMembers(beside: members))
            }
            values.append(try take(item))
        } while scanner.hasMore(before: "]")
        return values
    }

    /// Checks the syntax, and returns the file's members without their large values, and where the value of `list` begins.
    private static func outline(of bytes: [UInt8], in path: FilePath, list: String) throws(Failure)
        -> (file: Item, start: Int)
    {
        var scanner: JSONScanner = unsafe JSONScanner(bytes.span.bytes, maxDepth: JSON.maxDepth)
        var members: [(String, JSON)] = []
        var start: Int = 0
        if scanner.peek() != "{" {
            _ = scanner.countValues()
        } else if scanner.enter("{") {
            repeat {
                let range: Range<Int> = scanner.name()
                let name: String = scanner.text(range)
                let isList: Bool = scanner.peek() == "["
                if name == list { start = scanner.position }
                let value: JSON =
                    scanner.tree(maxBytes: maxEntryBytes) ?? (isList ? .array([]) : "…")
                guard members.count < maxIgnoredCount || scanner.failure != nil else {
                    throw wrong("\(path.text) has more than \(maxIgnoredCount) members")
                }
                members.append((name, name == list || name == "version" ? value : .null))
            } while scanner.hasMore(before: "}")
        }
        guard scanner.finish() else {
            let error: JSON.SyntaxError = .init(at: scanner.failure?.position ?? 0, in: bytes)
            throw wrong(
                "\(path.text): line \(error.line), column \(error.column) is not valid JSON")
        }
        return (Item(json: .object(members), place: path.text), start)
    }

    private static func wrong(_ sentence: String) -> Failure {
        Failure(sentence, advice: "The --help of this command shows the format of Kafka's tool.")
    }
}

extension JSON {
    /// The number of a partition or a broker.
    fileprivate var index: Int32? { integer.flatMap { $0 < 0 ? nil : Int32(exactly: $0) } }
}
