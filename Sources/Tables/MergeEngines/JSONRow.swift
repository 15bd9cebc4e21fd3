import Configuration
import Encoding
import Fields
import SchemaCore

/// The members of a JSON object, whose values stay the bytes that they were.
struct JSONRow {
    /// A member, as ranges in `text`; unlike slices, ranges are copied without reference counting.
    private struct Member {
        let name: String
        /// The name with its quotation marks.
        let spelling: Range<Int>
        /// Nil for null.
        var value: Range<Int>?
    }

    /// The object as it was read, followed by what has been merged into it.
    private var text: [UInt8] = []
    private var members: [Member] = []

    /// Above this number of members, names are found through a dictionary instead of a linear search.
    private static let fewMembers: Int = 32

    init() {}

    init(_ text: [UInt8]) throws(DataError) {
        self.text = text
        members.reserveCapacity(8)
        var scanner: JSONScanner = JSONScanner(unsafe text.span.bytes)
        let isObject: Bool = scanner.peek() == "{"
        var hasMore: Bool = scanner.enter("{")
        while hasMore, scanner.failure == nil {
            let name: Range<Int> = scanner.name()
            let isEscaped: Bool = scanner.hadEscape
            let value: Range<Int> = scanner.value()
            guard scanner.failure == nil else { break }
            let spelling: Range<Int> = (name.lowerBound - 1)..<(name.upperBound + 1)
            members.append(
                Member(
                    name: isEscaped
                        ? String(decoding: Self.characters(of: text[spelling]), as: UTF8.self)
                        : unsafe text.withUnsafeBytes {
                            unsafe String(decoding: $0[name], as: UTF8.self)
                        },
                    spelling: spelling,
                    value: text[value.lowerBound] == UInt8(ascii: "n") ? nil : value))
            hasMore = scanner.hasMore(before: "}")
        }
        guard isObject, scanner.finish() else {
            throw DataError(.noObject)
        }
        guard
            members.count != 2 || members[0].name != "schema" || members[1].name != "payload"
                || members[0].value.map({ text[$0.lowerBound] != UInt8(ascii: "{") }) == true
        else {
            throw DataError(.connectJSON)
        }
    }

    private static func characters(of string: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        guard string.contains(UInt8(ascii: "\\")) else { return string.dropFirst().dropLast() }
        return ArraySlice((JSON(reading: Array(string))?.string ?? "").utf8)
    }

    var bytes: [UInt8] {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(
            members.reduce(2) { $0 + 2 + $1.spelling.count + ($1.value?.count ?? 4) })
        bytes.append(UInt8(ascii: "{"))
        for member in members {
            if bytes.count > 1 { bytes.append(UInt8(ascii: ",")) }
            bytes += text[member.spelling]
            bytes.append(UInt8(ascii: ":"))
            if let value = member.value { bytes += text[value] } else { bytes += "null".utf8 }
        }
        bytes.append(UInt8(ascii: "}"))
        return bytes
    }

    var withoutNulls: JSONRow {
        var row: JSONRow = self
        row.members.removeAll { $0.value == nil }
        return row
    }

    /// Returns the row in this change event of Debezium, without the members that have the placeholder.
    func after(placeholder: DebeziumPlaceholder?) throws(DataError) -> JSONRow {
        guard let value = members.last(where: { $0.name == "after" })?.value,
            var row = try? JSONRow(Array(text[value]))
        else { throw DataError(.noEvent) }
        row.members.removeAll { [text = row.text] member in
            member.value.map { placeholder?.isSpelled(by: text[$0]) == true } ?? false
        }
        return row
    }

    /// Returns this change event with another row, and without the old row of one source.
    func event(after row: JSONRow) -> JSONRow {
        var event: JSONRow = self
        for (place, member) in members.enumerated() {
            if member.name == "before" { event.members[place].value = nil }
            if member.name == "after" { event.members[place].value = event.append(row.bytes[...]) }
        }
        return event
    }

    /// The names of the members that are not null.
    var namesWithValues: [String] { members.filter { $0.value != nil }.map(\.name) }

    var names: [String] { members.map(\.name) }

    /// Takes the named members of a change, or those that are not null; without a change, the named ones become null.
    mutating func merge(
        _ change: JSONRow?, setting names: Set<String>?, _ functions: [String: MergeEngine.Function]
    ) throws(DataError) {
        for place in members.indices
        where names?.contains(members[place].name) == true
            && (change == nil || functions[members[place].name] == nil)
        {
            members[place].value = nil
        }
        guard let change else { return }
        let start: Int = append(change.text[...]).lowerBound
        func moved(_ range: Range<Int>) -> Range<Int> {
            (start + range.lowerBound)..<(start + range.upperBound)
        }
        var places: [String: Int]? =
            members.count + change.members.count <= Self.fewMembers
            ? nil : Dictionary(zip(members.map(\.name), 0...)) { _, later in later }
        for member in change.members where names?.contains(member.name) != false {
            guard let value = member.value.map(moved) else { continue }
            let known: Int? =
                if let places { places[member.name] } else {
                    members.lastIndex { $0.name == member.name }
                }
            let function: MergeEngine.Function? = functions.isEmpty ? nil : functions[member.name]
            do throws(DataError) {
                if let function, function != .first {
                    _ = try Self.quantity(text[value], for: function)
                }
                guard let place = known else {
                    places?[member.name] = members.count
                    members.append(
                        Member(name: member.name, spelling: moved(member.spelling), value: value))
                    continue
                }
                guard let function, let old = members[place].value else {
                    members[place].value = value
                    continue
                }
                let result: ArraySlice<UInt8> = try function.apply(to: text[old], text[value]) {
                    value throws(DataError) in
                    try Self.quantity(value, for: function)
                } writing: {
                    Array($0.number.utf8)
                }
                members[place].value = append(result)
            } catch {
                throw error.inside(field: member.name)
            }
        }
    }

    /// Throws if a member has a value that its function cannot take.
    func checkOperands(of functions: [String: MergeEngine.Function]) throws(DataError) {
        for member in members where !functions.isEmpty {
            guard let value = member.value, let function = functions[member.name],
                function != .first
            else { continue }
            do throws(DataError) { _ = try Self.quantity(text[value], for: function) } catch {
                throw error.inside(field: member.name)
            }
        }
    }

    private mutating func append(_ bytes: ArraySlice<UInt8>) -> Range<Int> {
        text += bytes
        return (text.count - bytes.count)..<text.count
    }

    private static func quantity(_ value: ArraySlice<UInt8>, for function: MergeEngine.Function)
        throws(DataError) -> Quantity
    {
        if value.first == UInt8(ascii: "\""), function != .sum {
            return Quantity(text: Array(characters(of: value)))
        }
        guard let number = Quantity(number: value) else {
            throw DataError(function == .sum ? .noNumber : .noOrder)
        }
        return number
    }
}
