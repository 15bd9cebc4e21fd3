import Encoding
import KafkaClient
import Syscalls

/// Runs a command for several names, and continues after a failure for one of them.
package enum Each {
    /// Calls `body` for each name, reports each failure at once, and then calls `end` to print the results.
    ///
    /// - Throws: ``Failure/reported`` if one has failed, or the error that made it useless to go on.
    package static func of<Name>(
        _ names: [Name], _ body: (Name) throws -> Void, end: () throws -> Void = {}
    ) throws {
        var hasFailed = false
        for name in names {
            do {
                try body(name)
            } catch let error as ClientError where error.isAnswer {
                try report(Failure(error))
                hasFailed = true
            } catch let failure as Failure {
                try report(failure)
                hasFailed = true
            }
        }
        try end()
        if hasFailed { throw Failure.reported }
    }

    /// Deletes each name, and prints those that were deleted; `delete` returns false if there was none.
    package static func delete(
        _ names: [String], _ dryRun: DryRun, asJSON: Bool, _ delete: (String) throws -> Bool
    ) throws {
        var deleted: [JSON] = []
        try of(names) { name in
            let existed = try delete(name)
            if existed { deleted.append(.string(name)) }
            let result: String = existed ? dryRun.words("deleted") : "does not exist"
            if !asJSON { try Output.print(["\(name): \(result)"]) }
        } end: {
            if asJSON { try Output.print(.array(deleted)) }
        }
    }

    private static func report(_ failure: Failure) throws {
        try StandardStream.error.write(failure.text)
    }
}
