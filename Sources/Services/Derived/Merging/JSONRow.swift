import Configuration
import Encoding
import SchemaCore

/// The members of a JSON object, whose values stay the bytes that they were.
struct JSONRow {
    private struct Member {
        let name: String
        /// The name with its quotation marks.
        let spelling: ArraySlice<UInt8>
        var value: ArraySlice<UInt8>

        var isNull: Bool { value.first == UInt8(ascii: "n") }
    }

    private var members: [Member] = []

    private static let null: ArraySlice<UInt8> = ArraySlice("null".utf8)
    /// With more members, a dictionary finds a name.
    private static let fewMembers: Int = 32

    init() {}

    init(_ text: ArraySlice<UInt8>) throws(DataError) {
        let start: Int = text.startIndex
        var scanner: JSONScanner = JSONScanner(unsafe text.span.bytes)
        let isObject: Bool = scanner.peek() == "{"
        var hasMore: Bool = scanner.enter("{")
        while hasMore, scanner.failure == nil {
            let name: Range<Int> = scanner.name()
            let value: Range<Int> = scanner.value()
            guard scanner.failure == nil else { break }
            let spelling = text[(start + name.lowerBound - 1)...(start + name.upperBound)]
            members.append(
                Member(
                    name: String(decoding: Self.characters(of: spelling), as: UTF8.self),
                    spelling: spelling,
                    value: text[(start + value.lowerBound)..<(start + value.upperBound)]))
            hasMore = scanner.hasMore(before: "}")
        }
        guard isObject, scanner.finish() else {
            throw DataError("it is neither a JSON object nor has it a schema")
        }
        guard members.count != 2 || members[0].name != "schema" || members[1].name != "payload"
        else {
            throw DataError(
                "it is Connect's JSON with a schema; set schemas.enable=false, or use Avro")
        }
    }

    private static func characters(of string: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        guard string.contains(UInt8(ascii: "\\")) else { return string.dropFirst().dropLast() }
        return ArraySlice((JSON(reading: Array(string))?.string ?? "").utf8)
    }

    var bytes: [UInt8] {
        var bytes: [UInt8] = [UInt8(ascii: "{")]
        bytes.reserveCapacity(members.reduce(2) { $0 + 2 + $1.spelling.count + $1.value.count })
        for member in members {
            if bytes.count > 1 { bytes.append(UInt8(ascii: ",")) }
            bytes += member.spelling
            bytes.append(UInt8(ascii: ":"))
            bytes += member.value
        }
        bytes.append(UInt8(ascii: "}"))
        return bytes
    }

    var withoutNulls: JSONRow {
        var row: JSONRow = self
        row.members.removeAll(where: \.isNull)
        return row
    }

    func hasValue(_ name: String) -> Bool { members.contains { $0.name == name && !$0.isNull } }

    /// Takes the named members of a change, or those that are not null; without a change, the named ones become null.
    mutating func merge(
        _ change: JSONRow?, setting names: Set<String>?, _ functions: [String: MergeEngine.Function]
    ) throws(DataError) {
        for place in members.indices
        where names?.contains(members[place].name) == true
            && (change == nil || functions[members[place].name] == nil)
        {
            members[place].value = Self.null
        }
        let new: [Member] = change?.members ?? []
        var places: [String: Int]? =
            members.count + new.count <= Self.fewMembers
            ? nil : Dictionary(zip(members.map(\.name), 0...)) { _, later in later }
        for member in new where !member.isNull && names?.contains(member.name) != false {
            let known: Int? =
                if let places { places[member.name] } else {
                    members.lastIndex { $0.name == member.name }
                }
            let function: MergeEngine.Function? = functions.isEmpty ? nil : functions[member.name]
            do throws(DataError) {
                if let function, function != .first {
                    _ = try Self.quantity(member.value, for: function)
                }
                guard let place = known else {
                    places?[member.name] = members.count
                    members.append(member)
                    continue
                }
                guard let function, !members[place].isNull else {
                    members[place].value = member.value
                    continue
                }
                members[place].value = try function.apply(to: members[place].value, member.value) {
                    value throws(DataError) in
                    try Self.quantity(value, for: function)
                } writing: {
                    Array($0.number.utf8)
                }
            } catch {
                throw error.inside(field: member.name)
            }
        }
    }

    private static func quantity(_ value: ArraySlice<UInt8>, for function: MergeEngine.Function)
        throws(DataError) -> Quantity
    {
        if value.first == UInt8(ascii: "\""), function != .sum {
            return Quantity(text: Array(characters(of: value)))
        }
        guard let number = Quantity(number: Array(value)) else {
            throw DataError("\(function) needs a number\(function == .sum ? "" : " or a text")")
        }
        return number
    }
}
