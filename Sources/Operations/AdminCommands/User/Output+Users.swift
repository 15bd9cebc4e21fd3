import Commands
import Encoding

extension Output {
    /// Prints the users that were changed.
    package static func print(users names: [String], _ result: String, asJSON: Bool) throws {
        guard !asJSON else { return try print(.array(names.map(JSON.string))) }
        try print(names.map { "\($0): \(result)" })
    }
}
