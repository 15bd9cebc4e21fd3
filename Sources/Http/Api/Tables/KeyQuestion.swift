import Encoding
import KafkaMessages
import LakeColumns
import RowPages
import ServiceMessages

/// The body of a call about many keys: the names of some columns, and lists with a value for each.
struct KeyQuestion {
    let values: [[JSON]]
    private let given: [ColumnName]

    /// No table has more columns, or longer names.
    private static let maxColumns: Int = 2000
    private static let maxNameBytes: Int = 1 << 20

    init(of call: ApiCall) throws {
        let body: JSON = try call.body()
        let by: [BodyValue] = try BodyValue(body).object(["by", "values"])["by"].items()
        guard by.count <= Self.maxColumns else {
            throw ApiError(400, "by must name at most \(Self.maxColumns) columns")
        }
        let texts: [String] = try by.map { try $0.text() }
        guard texts.reduce(0, { $0 + $1.utf8.count }) <= Self.maxNameBytes else {
            throw ApiError(400, "the names of by must have at most \(Self.maxNameBytes) bytes")
        }
        given = texts.map { ColumnName($0) }
        let most: Int = LookUpKeysRequest.maxKeys
        guard let lists = body["values"]?.items, lists.count <= most,
            lists.allSatisfy({ $0.items?.count == by.count })
        else {
            throw ApiError(
                400,
                "values must be at most \(most) lists, each with a value for each column of `by`")
        }
        values = lists.map { $0.items ?? [] }
    }

    /// The names that the table's description has for the columns.
    func names(in table: OpenTable, mayBeMasked: Bool = false) throws -> [String] {
        if let known = table.plan.lookedUpBy, known.given == given, known.columns == table.columns,
            table.masks.isEmpty
        {
            return known.names
        }
        let names: [String] = try RowSelection.learningColumns(of: table) {
            try given.map(RowSelection(of: table, ignoringMasks: mayBeMasked).ownName)
        }
        table.plan.lookedUpBy = (given, table.columns, names)
        return names
    }
}

extension JSON {
    /// A string without its quotes, and any other value as JSON.
    var plainText: String { string ?? text }
}
