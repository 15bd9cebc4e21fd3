import Administration
import Encoding

/// A value in the JSON body of a call, with its path for error messages.
///
/// Each accessor returns the value as one type, or throws 400 with a path such as `topics[2].topic`. A missing member
/// is a value too, so subscripts can be chained: `body["replicas"].given?.ids()`.
struct BodyValue {
    private let json: JSON?
    private let path: String

    /// Kafka's protocol carries strings of 32,767 bytes, and a prefix such as `User:` may be added.
    static let maxTextBytes: Int = 32_000
    /// The limit of a list or an object, which bounds the work of one call.
    private static let maxItems: Int = 10_000

    init(_ json: JSON?, at path: String = "") {
        self.json = json
        self.path = path
    }

    /// The value, or nil if the member is missing.
    var given: BodyValue? { json == nil ? nil : self }

    /// The value, or nil if it is null.
    var unlessNull: BodyValue? { if case .null? = json { nil } else { self } }

    subscript(name: String) -> BodyValue { member(name, json?[name]) }

    private func member(_ name: String, _ value: JSON?) -> BodyValue {
        BodyValue(
            value, at: (path.isEmpty ? "" : path + ".") + String(name.unicodeScalars.prefix(200)))
    }

    /// Returns a 400 error whose message is the value's path followed by `words`.
    func invalid(_ words: String, advice: String? = nil) -> ApiError {
        ApiError(
            400, "\(path.isEmpty ? "the body" : "the member \(path)") \(words)", advice: advice)
    }

    private func mustBe(_ kind: String) -> ApiError {
        invalid(json == nil ? "is missing; it must be \(kind)" : "must be \(kind)")
    }

    /// The value of a setting, in which a unit is converted.
    func value(ofSetting key: String) throws -> String { SettingUnits.plain(try text(), of: key) }

    /// The members of an object with any names, each once.
    func entries() throws -> [(key: String, value: BodyValue)] {
        guard let members = json?.members else { throw mustBe("an object") }
        guard members.count <= Self.maxItems else {
            throw invalid("has more than \(Self.maxItems) members")
        }
        var seen: Set<String> = []
        return try members.map { name, json in
            let value = member(name, json)
            guard name.utf8.count <= Self.maxTextBytes else {
                throw value.invalid("has too long a name")
            }
            guard seen.insert(name).inserted else { throw value.invalid("is given twice") }
            return (name, value)
        }
    }

    /// The value, if it is an object with no other members than these.
    func object(_ known: [String]) throws -> BodyValue {
        for (name, value) in try entries() where !known.contains(name) {
            throw value.invalid(
                "is not known here", advice: "These are: \(known.joined(separator: ", ")).")
        }
        return self
    }

    /// Returns the items of a list; an empty one is refused, because it could mean all or none.
    func items() throws -> [BodyValue] {
        guard let items = json?.items, 1...Self.maxItems ~= items.count else {
            throw mustBe("an array of 1 to \(Self.maxItems) items")
        }
        return items.indices.map { BodyValue(items[$0], at: "\(path)[\($0)]") }
    }

    func text() throws -> String {
        let text: String = try filter()
        guard text.utf8.count <= Self.maxTextBytes else {
            throw invalid("has more than \(Self.maxTextBytes) bytes")
        }
        return text
    }

    /// The text of a filter, whose parser has the limits.
    func filter() throws -> String {
        guard let text = json?.string else { throw mustBe("a string") }
        return text
    }

    /// A text that is not empty.
    func name() throws -> String {
        let name = try text()
        guard !name.isEmpty else { throw invalid("must not be empty") }
        return name
    }

    /// Returns the element of `things` that the value names, ignoring case.
    func choice<Thing>(of things: [Thing], _ name: (Thing) -> String) throws -> Thing {
        guard
            let found = things.first(where: { name($0).lowercased() == json?.string?.lowercased() })
        else {
            throw mustBe("one of " + things.map(name).joined(separator: ", "))
        }
        return found
    }

    func word(_ words: [String]) throws -> String { try choice(of: words) { $0 } }

    func flag() throws -> Bool {
        guard let flag = json?.boolean else { throw mustBe("true or false") }
        return flag
    }

    func integer(from least: Int64, to most: Int64 = .max) throws -> Int64 {
        guard let number = json?.integer, least...most ~= number else {
            throw mustBe("a whole number from \(least) to \(most)")
        }
        return number
    }

    /// Reads milliseconds since 1970; a number of ten digits is refused, because it is probably in seconds.
    func time() throws -> Int64 {
        let time = try integer(from: 0)
        guard 1_000_000_000..<10_000_000_000 ~= time else { return time }
        throw invalid("must be milliseconds since 1970, not seconds")
    }

    func number() throws -> Double {
        guard let number = json.flatMap({ Double($0.text) }), number.isFinite else {
            throw mustBe("a number")
        }
        return number
    }

    /// The id of a broker, or the number of a partition.
    func id() throws -> Int32 { Int32(try integer(from: 0, to: Int64(Int32.max))) }

    /// Reads a list of ids without duplicates.
    func ids() throws -> [Int32] {
        let ids = try items().map { try $0.id() }
        guard Set(ids).count == ids.count else { throw invalid("has a number twice") }
        return ids
    }

    /// A list of topics, each once, with some or all of their partitions.
    func selections() throws -> [TopicSelection] {
        let chosen = try items().map { item in
            let item = try item.object(["topic", "partitions"])
            return try TopicSelection(
                topic: item["topic"].name(), partitions: item["partitions"].given?.ids())
        }
        guard Set(chosen.map(\.topic)).count == chosen.count else {
            throw invalid("has a topic twice")
        }
        return chosen
    }
}
