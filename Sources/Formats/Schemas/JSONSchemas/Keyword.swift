import Encoding

/// One condition on a value, in a form that is the same for all drafts.
indirect enum Keyword {
    /// The schema `false`.
    case never
    case type(JSONTypes)
    /// `enum` and `const`.
    case values(ValueSet)
    case bound(Bound)
    case multipleOf(DecimalNumber)
    case size(SizeLimit)
    case pattern(Pattern)
    /// The schemas of the first items, and that of all others.
    case items([NodeIndex], rest: NodeIndex?)
    /// `additionalItems` without a list of `items`.
    ///
    /// It checks nothing, but Confluent compares it.
    case ignoredItems(NodeIndex)
    /// From 2020-12 on, the items that fit count as evaluated.
    case contains(NodeIndex, minimum: Int, maximum: Int, evaluates: Bool)
    case uniqueItems
    case members(MemberRules)
    case required([Name])
    case dependentRequired([(Name, [Name])])
    case dependentSchemas([(Name, NodeIndex)])
    case propertyNames(NodeIndex)
    /// The position of a link in the table.
    case reference(Int)
    case allOf([NodeIndex])
    /// `oneOf` is exclusive, and `anyOf` is not.
    case union([NodeIndex], isExclusive: Bool)
    case not(NodeIndex)
    case condition(NodeIndex, then: NodeIndex?, otherwise: NodeIndex?)
    /// `unevaluatedItems` for arrays, `unevaluatedProperties` for objects.
    case unevaluated(JSONTypes, NodeIndex)

    /// The types of the values that it can refuse.
    var subject: JSONTypes {
        switch self {
        case .bound, .multipleOf: .number
        case .pattern: .string
        case .size(let limit): limit.type
        case .unevaluated(let type, _): type
        case .items, .ignoredItems, .contains, .uniqueItems: .array
        case .members, .required, .dependentRequired, .dependentSchemas, .propertyNames: .object
        case .never, .type, .values, .reference, .allOf, .union, .not, .condition: .all
        }
    }
}

/// The values of an `enum` or a `const`.
struct ValueSet: CustomStringConvertible {
    let values: [JSON]
    let identities: Set<[UInt8]>
    let types: JSONTypes

    init(_ values: [JSON]) {
        self.values = values
        identities = Set(values.map { $0.identity })
        let types = values.reduce(into: JSONTypes()) { $0.formUnion(JSONTypes(of: $1)) }
        self.types = types.isDisjoint(with: .integer) ? types : types.union(.integer)
    }

    var description: String {
        let first = values.prefix(8).map {
            $0.childCount > 0 ? "\($0.brief) as given in the schema" : $0.brief
        }
        guard values.count != 1 else { return first[0] }
        let more = values.count > first.count ? " and \(values.count - first.count) more" : ""
        return values.isEmpty ? "no value" : "one of " + first.joined(separator: ", ") + more
    }
}

/// A minimum or a maximum of numbers.
struct Bound: CustomStringConvertible {
    let limit: DecimalNumber
    let isUpper: Bool
    let isExclusive: Bool

    func admits(_ number: DecimalNumber) -> Bool {
        number == limit ? !isExclusive : (number < limit) == isUpper
    }

    /// Whether it admits all that the other does.
    func covers(_ other: Bound) -> Bool {
        isUpper == other.isUpper
            && (admits(other.limit) || other.isExclusive && other.limit == limit)
    }

    var description: String {
        let words = isExclusive ? ("less than", "more than") : ("at most", "at least")
        return "\(isUpper ? words.0 : words.1) \(Name("\(limit)").printable)"
    }
}

/// A least or a greatest number of characters, items or properties.
struct SizeLimit: CustomStringConvertible {
    let type: JSONTypes
    let limit: Int
    let isUpper: Bool

    func admits(_ count: Int) -> Bool { isUpper ? count <= limit : count >= limit }

    var description: String {
        let unit =
            switch type {
            case .string: limit == 1 ? "character" : "characters"
            case .array: limit == 1 ? "item" : "items"
            default: limit == 1 ? "property" : "properties"
            }
        return "\(isUpper ? "at most" : "at least") \(limit) \(unit)"
    }
}

/// `properties`, `patternProperties` and `additionalProperties`.
struct MemberRules {
    /// The keys of `properties` in the written order.
    var names: [Name] = []
    var properties: [Name: NodeIndex] = [:]
    /// The properties with only one value.
    ///
    /// They tell the branches of a union apart.
    var tags: [Name: NodeIndex] = [:]
    var patterns: [(pattern: Pattern, node: NodeIndex)] = []
    var additional: NodeIndex?
}
