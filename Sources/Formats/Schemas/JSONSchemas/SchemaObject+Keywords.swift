import Encoding
import SchemaCore

extension SchemaObject {
    /// The keywords in the order in which they are checked: the cheap ones first, the unevaluated last.
    func keywords() throws(SchemaError) -> [Keyword] {
        for entry in try entries("definitions") + entries("$defs") {
            _ = try schema(at: entry.location)
        }
        guard !isOnlyReference else { return try references() }
        for annotation: Name in ["$schema", "$comment", "title", "description", "format"] {
            _ = try string(annotation)
        }
        var keywords = try typeAndValues()
        keywords += try numberKeywords()
        keywords += try sizeKeywords()
        keywords += try arrayKeywords()
        keywords += try objectKeywords()
        keywords += try dependencies()
        keywords += try references()
        keywords += try applicators()
        return keywords
    }

    private func typeAndValues() throws(SchemaError) -> [Keyword] {
        var keywords: [Keyword] = []
        if let location = self["type"] {
            let isList = value(at: location).items?.isEmpty == false
            var types: JSONTypes = []
            for item in isList ? compiler.documents.children(of: location) : location..<location + 1
            {
                guard let name = value(at: item).string,
                    let type = JSONTypes(named: name, in: draft)
                else {
                    throw error(
                        at: item,
                        expected: "object, array, string, number, integer, boolean or null")
                }
                types.formUnion(type)
            }
            keywords.append(.type(types))
        }
        if let location = self["const"] {
            keywords.append(try compiler.values([value(at: location)], at: location))
        }
        if let location = self["enum"] {
            guard let values = value(at: location).items else {
                throw error(at: location, expected: "an array")
            }
            keywords.append(try compiler.values(values, at: location))
        }
        return keywords
    }

    private func numberKeywords() throws(SchemaError) -> [Keyword] {
        var keywords: [Keyword] = []
        for isUpper in [false, true] {
            let exclusive: Name = isUpper ? "exclusiveMaximum" : "exclusiveMinimum"
            // In draft 4 it is a flag of the other keyword, and later a limit of its own.
            let isExclusive = try draft == .four ? flag(exclusive) : false
            if let limit = try number(isUpper ? "maximum" : "minimum") {
                keywords.append(
                    .bound(Bound(limit: limit, isUpper: isUpper, isExclusive: isExclusive)))
            }
            if draft > .four, let limit = try number(exclusive) {
                keywords.append(.bound(Bound(limit: limit, isUpper: isUpper, isExclusive: true)))
            }
        }
        if let location = self["multipleOf"], let divisor = try number("multipleOf") {
            // Ten times a remainder must fit into 128 bits.
            let maxDigits: Int = 37
            guard divisor.sign > 0, divisor.trimmed.digitCount <= maxDigits else {
                throw error(
                    at: location, expected: "a number above 0 of at most \(maxDigits) digits")
            }
            keywords.append(.multipleOf(divisor))
        }
        return keywords
    }

    private func sizeKeywords() throws(SchemaError) -> [Keyword] {
        let limits: [(JSONTypes, Name, Name)] = [
            (.string, "minLength", "maxLength"), (.array, "minItems", "maxItems"),
            (.object, "minProperties", "maxProperties"),
        ]
        var keywords: [Keyword] = []
        for (type, minimum, maximum) in limits {
            for isUpper in [false, true] {
                guard let limit = try count(isUpper ? maximum : minimum) else { continue }
                keywords.append(.size(SizeLimit(type: type, limit: limit, isUpper: isUpper)))
            }
        }
        if let location = self["pattern"] {
            keywords.append(.pattern(try pattern(Name(string(at: location)), at: location)))
        }
        return keywords
    }

    private func arrayKeywords() throws(SchemaError) -> [Keyword] {
        var keywords: [Keyword] = []
        let isList = draft < .of2020 && self["items"].flatMap { value(at: $0).items } != nil
        let first = try schemas(isList ? "items" : "prefixItems")
        let rest = try schema(isList ? "additionalItems" : "items")
        if first != nil || rest != nil { keywords.append(.items(first ?? [], rest: rest)) }
        if !isList, let node = try schema("additionalItems") {
            keywords.append(.ignoredItems(node))
        }
        let minimum = try count("minContains") ?? 1
        let maximum = try count("maxContains") ?? .max
        if let node = try schema("contains") {
            keywords.append(
                .contains(node, minimum: minimum, maximum: maximum, evaluates: draft == .of2020))
        }
        if try flag("uniqueItems") { keywords.append(.uniqueItems) }
        return keywords
    }

    private func objectKeywords() throws(SchemaError) -> [Keyword] {
        var rules = MemberRules()
        for (name, location) in try entries("properties") {
            let node = try schema(at: location)
            let property = value(at: location)
            rules.names.append(name)
            rules.properties[name] = node
            if property["const"] != nil || property["enum"]?.childCount == 1 {
                rules.tags[name] = node
            }
        }
        for (name, location) in try entries("patternProperties") {
            rules.patterns.append((try pattern(name, at: location), try schema(at: location)))
        }
        rules.additional = try schema("additionalProperties")
        var keywords: [Keyword] = []
        if self["properties"] != nil || !rules.patterns.isEmpty || rules.additional != nil {
            keywords.append(.members(rules))
        }
        if let location = self["required"] { keywords.append(.required(try names(at: location))) }
        if let node = try schema("propertyNames") { keywords.append(.propertyNames(node)) }
        return keywords
    }

    private func dependencies() throws(SchemaError) -> [Keyword] {
        var lists: [(Name, [Name])] = []
        var nodes: [(Name, NodeIndex)] = []
        for keyword: Name in ["dependencies", "dependentRequired", "dependentSchemas"] {
            for (name, location) in try entries(keyword) {
                let isList = keyword == "dependencies" && value(at: location).items != nil
                if isList || keyword == "dependentRequired" {
                    lists.append((name, try names(at: location)))
                } else {
                    nodes.append((name, try schema(at: location)))
                }
            }
        }
        var keywords: [Keyword] = []
        if !lists.isEmpty { keywords.append(.dependentRequired(lists)) }
        if !nodes.isEmpty { keywords.append(.dependentSchemas(nodes)) }
        return keywords
    }

    private func references() throws(SchemaError) -> [Keyword] {
        var keywords: [Keyword] = []
        for keyword: Name in ["$ref", "$dynamicRef", "$recursiveRef"] {
            guard let location = self[keyword] else { continue }
            _ = try string(at: location)
            keywords.append(
                compiler.reference(at: location, in: resource, isDynamic: keyword != "$ref"))
        }
        return keywords
    }

    private func applicators() throws(SchemaError) -> [Keyword] {
        var keywords: [Keyword] = []
        for keyword: Name in ["allOf", "anyOf", "oneOf"] {
            guard let location = self[keyword], let nodes = try schemas(keyword) else { continue }
            guard !nodes.isEmpty else {
                throw compiler.documents.error(at: location, "must have at least one schema")
            }
            keywords.append(
                keyword == "allOf" ? .allOf(nodes) : .union(nodes, isExclusive: keyword == "oneOf"))
        }
        if let node = try schema("not") { keywords.append(.not(node)) }
        let then = try schema("then")
        let otherwise = try schema("else")
        if let node = try schema("if") {
            keywords.append(.condition(node, then: then, otherwise: otherwise))
        }
        if let node = try schema("unevaluatedItems") { keywords.append(.unevaluated(.array, node)) }
        if let node = try schema("unevaluatedProperties") {
            keywords.append(.unevaluated(.object, node))
        }
        return keywords
    }
}
