package import ArgumentParser

extension ParsableCommand {
    /// Parses a command line with this command as the root, after translating the words of other tools.
    package static func parsed(_ arguments: [String]) throws -> any ParsableCommand {
        let words = CommandWords(root: self)
        let arguments = words.translated(arguments)
        try words.check(arguments)
        return try parseAsRoot(
            OptionTranslator.translated(try KafkaEntities.translated(arguments), by: words))
    }
}
