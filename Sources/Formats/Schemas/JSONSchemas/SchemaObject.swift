import Encoding
import SchemaCore

/// The members of one subschema, read by the types that its draft gives them.
struct SchemaObject {
    let compiler: SchemaCompiler
    var resource: Int
    var draft: Draft
    private let members: [Name: Location]

    init(at location: Location, in resource: Int, _ draft: Draft, _ compiler: SchemaCompiler) {
        self.compiler = compiler
        self.resource = resource
        self.draft = draft
        members = compiler.documents.index(of: location)
    }

    /// Where the value of a keyword stands; nil if it is missing or the draft does not have it.
    subscript(keyword: Name) -> Location? {
        guard let location = members[keyword], draft.knows(keyword.text) else { return nil }
        return location
    }

    /// Before 2019-09, the keywords beside a `$ref` are ignored.
    var isOnlyReference: Bool { draft < .of2019 && self["$ref"] != nil }

    func value(at location: Location) -> JSON { compiler.documents[location] }

    func error(at location: Location, expected: String) -> SchemaError {
        compiler.documents.error(
            at: location, "must be \(expected), not \(value(at: location).brief)")
    }

    func string(_ keyword: Name) throws(SchemaError) -> String? {
        guard let location = self[keyword] else { return nil }
        return try string(at: location)
    }

    func string(at location: Location) throws(SchemaError) -> String {
        if let text = value(at: location).string { return text }
        throw error(at: location, expected: "a string")
    }

    func flag(_ keyword: Name) throws(SchemaError) -> Bool {
        guard let location = self[keyword] else { return false }
        if let flag = value(at: location).boolean { return flag }
        throw error(at: location, expected: "true or false")
    }

    func number(_ keyword: Name) throws(SchemaError) -> DecimalNumber? {
        guard let location = self[keyword] else { return nil }
        if let number = value(at: location).number { return number }
        throw error(at: location, expected: "a number")
    }

    func count(_ keyword: Name) throws(SchemaError) -> Int? {
        guard let location = self[keyword] else { return nil }
        if let number = value(at: location).number, number.sign >= 0, number.needed.scale == 0 {
            return Int(number.integer ?? .max)
        }
        throw error(at: location, expected: "an integer of 0 or more")
    }

    func names(at location: Location) throws(SchemaError) -> [Name] {
        guard let items = value(at: location).items else {
            throw error(at: location, expected: "an array of strings")
        }
        if let index = items.firstIndex(where: { $0.string == nil }) {
            let item = compiler.documents.children(of: location).lowerBound + index
            throw error(at: item, expected: "a string")
        }
        return items.compactMap { $0.string }.map { Name($0) }
    }

    func schema(at location: Location) throws(SchemaError) -> NodeIndex {
        try compiler.node(at: location, in: resource)
    }

    func schema(_ keyword: Name) throws(SchemaError) -> NodeIndex? {
        guard let location = self[keyword] else { return nil }
        return try schema(at: location)
    }

    func schemas(_ keyword: Name) throws(SchemaError) -> [NodeIndex]? {
        guard let location = self[keyword] else { return nil }
        guard value(at: location).items != nil else {
            throw error(at: location, expected: "an array of schemas")
        }
        var nodes: [NodeIndex] = []
        for item in compiler.documents.children(of: location) { nodes.append(try schema(at: item)) }
        return nodes
    }

    /// The members of a keyword whose value is an object, each name once.
    func entries(_ keyword: Name) throws(SchemaError) -> [(name: Name, location: Location)] {
        guard let location = self[keyword] else { return [] }
        guard value(at: location).members != nil else {
            throw error(at: location, expected: "an object")
        }
        let index = compiler.documents.index(of: location)
        return compiler.documents.children(of: location).compactMap { child in
            let name = compiler.documents.outline.name(of: child)
            return index[name] == child ? (name, child) : nil
        }
    }

    func pattern(_ text: Name, at location: Location) throws(SchemaError) -> Pattern {
        do {
            return try compiler.patterns.pattern(text)
        } catch {
            throw compiler.documents.error(at: location, error.reason)
        }
    }
}
