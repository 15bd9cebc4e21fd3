import Encoding
import SchemaCore

/// The JSON documents of a schema and its references, addressed by `Location`.
///
/// Locations are assigned lazily: a value gets one when the children of its parent are first requested.
struct Documents {
    private(set) var outline: Outline = Outline()
    private var values: [JSON] = []
    private var texts: [Location: String] = [:]
    private var opened: [Location: Range<Location>] = [:]
    /// The children of the values that pointers have led through.
    private var indexes: [Location: [Name: Location]] = [:]

    subscript(location: Location) -> JSON { values[location] }

    mutating func add(_ document: JSON, from source: SchemaSource) -> Location {
        texts[values.count] = source.text
        add(document, named: source.name, to: nil)
        return values.count - 1
    }

    private mutating func add(_ value: JSON, named name: String, to parent: Location?) {
        values.append(value)
        outline.add(name, to: parent)
    }

    /// The items or the members of a value.
    mutating func children(of parent: Location) -> Range<Location> {
        if let children = opened[parent] { return children }
        let first = values.count
        let value = values[parent]
        for (name, member) in value.members ?? [] { add(member, named: name, to: parent) }
        for (index, item) in (value.items ?? []).enumerated() {
            add(item, named: String(index), to: parent)
        }
        opened[parent] = first..<values.count
        return first..<values.count
    }

    /// The children by name; of two with the same name the last counts.
    mutating func index(of parent: Location) -> [Name: Location] {
        var index: [Name: Location] = [:]
        for child in children(of: parent) { index[outline.name(of: child)] = child }
        return index
    }

    /// Follows a JSON pointer (RFC 6901).
    mutating func follow(_ pointer: String, from start: Location) -> Location? {
        var location = start
        let steps = pointer.utf8.split(separator: 0x2f, omittingEmptySubsequences: false)
        for step in steps.dropFirst() {
            let name = String(decoding: step, as: UTF8.self)
                .replacing("~1", with: "/").replacing("~0", with: "~")
            if indexes[location] == nil { indexes[location] = index(of: location) }
            guard let child = indexes[location]?[Name(name)] else { return nil }
            location = child
        }
        return location
    }

    /// An error that begins with the pointer.
    ///
    /// It has a line and a column unless it lies in a reference.
    func error(at location: Location, _ problem: String) -> SchemaError {
        let reason = "\(outline.pointer(to: location)) \(problem)"
        let path = outline.path(to: location)
        guard path[0] == 0, let text = texts[0] else { return SchemaError(reason) }
        let ordinals = zip(path, path.dropFirst()).map { $1 - (opened[$0]?.lowerBound ?? $1) }
        let flaw = JSON.SyntaxError(atPath: ordinals, in: Array(text.utf8))
        return SchemaError(
            reason, at: SchemaError.TextPosition(line: flaw.line, column: flaw.column))
    }
}
