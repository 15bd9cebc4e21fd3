internal import ArgumentParser
package import Filtering
import UserInput

/// The options of `strom consume` that choose records and their fields.
package struct FilterOptions: ParsableArguments {
    @Option(
        name: .customLong("where"),
        help: ArgumentHelp("Print only the records that meet this condition.", valueName: "filter"))
    var condition: String?

    @Option(help: ArgumentHelp("Print only these fields, as a JSON object.", valueName: "list"))
    var fields: String?

    package init() {}

    /// Refuses a condition that does not parse.
    package func validate() throws { _ = try filter() }

    func filter() throws -> Filter? { try condition.map(Self.filter) }

    /// Parses the condition of `--where`.
    package static func filter(_ condition: String) throws -> Filter {
        do {
            return try Filter(condition) { try? PointInTime($0).milliseconds }
        } catch {
            throw ValidationError("--where has a mistake \(error).")
        }
    }

    func fieldList() throws -> FieldList? {
        guard let fields else { return nil }
        do { return try FieldList(fields) } catch {
            throw ValidationError("--fields has a mistake \(error).")
        }
    }
}
