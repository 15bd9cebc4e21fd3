package import ArgumentParser

extension ParsableCommand {
    /// Parses a command line with this command as the root, after translating the words of other tools.
    package static func parsed(_ arguments: [String]) throws -> any ParsableCommand {
        let words = CommandWords(root: self)
        let arguments = words.translated(arguments)
        try words.check(arguments)
        let own: [String] = try OptionTranslator.translated(
            try KafkaEntities.translated(arguments), by: words)
        return try parseAsRoot(own.first == "get" ? Get.packingKeys(in: own) : own)
    }
}
