import Encoding
import SchemaCore

/// Why a value does not fit a schema.
///
/// Most mismatches only rule out a branch of a union and are then discarded. The error text is
/// therefore built only on request, by `error`.
indirect enum Mismatch {
    case keyword(Keyword, JSON)
    case size(SizeLimit, found: Int)
    case missing(Name, neededBy: Name?)
    case equalItems(Int, Int)
    case containsCount(SizeLimit, found: Int)
    case severalBranches(Int, Int)
    /// No branch of a union matches; the mismatch is that of the likeliest branch.
    case noBranch(Mismatch, isExclusive: Bool)
    case inName(Mismatch)
    case inMember(Name, Mismatch)
    case inItem(Int, Mismatch)

    /// How likely it is that the value was meant for the branch that has this mismatch.
    ///
    /// Another type or another tag speaks against the branch, and a mismatch deep inside speaks for it.
    var likelihood: Int {
        switch self {
        case .keyword(.type, _), .keyword(.never, _): 0
        case .inMember(_, .keyword(.values(let set), _)) where set.values.count == 1: 1
        case .inMember(_, .keyword(.never, _)): 2
        case .inMember(_, let inner), .inItem(_, let inner): 4 + inner.likelihood
        case .noBranch(let inner, _): inner.likelihood
        default: 3
        }
    }

    /// The error with the path of the field that does not match.
    ///
    /// If unions are nested, the message mentions only the innermost.
    var error: DataError {
        var path: [Mismatch] = [self]
        while let inner = path.last?.inner { path.append(inner) }
        var reason = path[path.count - 1].reason
        if path.contains(where: { if case .inName = $0 { true } else { false } }) {
            reason = "the name does not fit: " + reason
        }
        for case .noBranch(_, let isExclusive) in path.reversed() {
            reason += " (no branch of \(isExclusive ? "oneOf" : "anyOf") fits; this is the nearest)"
            break
        }
        return path.reversed().reduce(DataError(reason)) { error, step in
            switch step {
            case .inMember(let name, _), .missing(let name, _):
                error.inside(field: name == "" ? name.description : name.printable)
            case .inItem(let index, _): error.inside(item: index)
            default: error
            }
        }
    }

    private var inner: Mismatch? {
        switch self {
        case .noBranch(let inner, _), .inName(let inner), .inMember(_, let inner),
            .inItem(_, let inner):
            inner
        default: nil
        }
    }

    private var reason: String {
        switch self {
        case .keyword(.not, let value): "the schema rules out \(value.brief) with \"not\""
        case .keyword(let keyword, let value):
            keyword.requirement.map { "expected \($0), found \(value.brief)" }
                ?? "the schema allows no value here"
        case .size(let limit, let found): "expected \(limit), found \(found)"
        case .missing(_, nil): "it is required but missing"
        case .missing(_, let other?): "it is missing, and \(other) requires it"
        case .equalItems(let first, let second):
            "the items must be unique, but \(first) and \(second) are equal"
        case .containsCount(let limit, let found):
            "expected \(limit) of the kind that \"contains\" describes, found \(found)"
        case .severalBranches(let first, let second):
            "only one branch of oneOf may fit, but \(first) and \(second) do"
        case .noBranch, .inName, .inMember, .inItem: ""
        }
    }
}

extension Keyword {
    /// What a keyword without subschemas asks for, as the object of a sentence.
    var requirement: String? {
        switch self {
        case .type(let types): types.description
        case .values(let set): set.description
        case .bound(let bound): bound.description
        case .multipleOf(let divisor): "a multiple of \(Name("\(divisor)").printable)"
        case .size(let limit): limit.description
        case .pattern(let pattern): "a string that matches \(pattern.text)"
        case .uniqueItems: "unique items"
        default: nil
        }
    }
}
