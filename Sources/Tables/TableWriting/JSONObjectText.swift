import Encoding
import SchemaCore

/// The text of an object in JSON, in which members can be changed while all other bytes stay, even white space.
struct JSONObjectText {
    private struct Member {
        let name: String
        /// The comma before it, with the white space around that.
        var separator: [UInt8] = [UInt8(ascii: ",")]
        /// The name as it is spelled, with the colon.
        let label: [UInt8]
        var value: [UInt8]
    }

    /// What precedes the first member, and what follows the last.
    private let margins: (head: [UInt8], tail: [UInt8])
    private var members: [Member] = []

    init(_ text: [UInt8]) throws(DataError) {
        var scanner: JSONScanner = JSONScanner(unsafe text.span.bytes)
        guard scanner.peek() == "{" else { throw DataError("it is no object in JSON") }
        var (headEnd, end): (Int, Int) = (scanner.position + 1, scanner.position + 1)
        var hasMore: Bool = scanner.enter("{")
        while hasMore {
            let name: Range<Int> = scanner.name()
            let value: Range<Int> = scanner.value()
            guard scanner.failure == nil else { break }
            let start: Int = name.lowerBound - 1
            var member: Member = Member(
                name: JSON(reading: Array(text[start...name.upperBound]))?.string ?? "",
                label: Array(text[start..<value.lowerBound]), value: Array(text[value]))
            if members.isEmpty {
                headEnd = start
            } else {
                member.separator = Array(text[end..<start])
            }
            members.append(member)
            end = value.upperBound
            hasMore = scanner.hasMore(before: "}")
        }
        guard scanner.finish() else { throw DataError("it is not valid JSON") }
        margins = (Array(text[..<headEnd]), Array(text[end...]))
    }

    /// The text of a member's value; nil removes the member, and a new one comes last.
    subscript(name: String) -> [UInt8]? {
        get { position(of: name).map { members[$0].value } }
        set {
            guard let newValue else { return removeMembers { $0.utf8.elementsEqual(name.utf8) } }
            if let position = position(of: name) {
                members[position].value = newValue
            } else {
                members.append(
                    Member(name: name, label: JSON.string(name).bytes + ":".utf8, value: newValue))
            }
        }
    }

    mutating func removeMembers(where isRemoved: (String) -> Bool) {
        members.removeAll { isRemoved($0.name) }
    }

    var bytes: [UInt8] {
        var bytes: [UInt8] = margins.head
        for (position, member) in members.enumerated() {
            if position > 0 { bytes += member.separator }
            bytes += member.label
            bytes += member.value
        }
        return bytes + margins.tail
    }

    private func position(of name: String) -> Int? {
        members.lastIndex { $0.name.utf8.elementsEqual(name.utf8) }
    }
}
