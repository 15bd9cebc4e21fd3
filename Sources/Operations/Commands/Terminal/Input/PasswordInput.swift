internal import ArgumentParser
import KafkaProtocol
import Syscalls

/// Where a command gets a password from: never from the command line, which other users of the machine can see.
package struct PasswordInput: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "A file with the password in its first line; - is standard input. (default: ask)",
            valueName: "file"))
    var passwordFile: FilePath?

    package init() {}

    /// The password in a file.
    package static func password(in file: FilePath) throws -> String {
        let password: String = try firstLine(of: file)
        guard password.isEmpty else { return password }
        throw Failure("\(file.text): line 1: the password is empty")
    }

    /// The password; at a terminal it is asked for twice.
    package func password(of user: String) throws -> String {
        let isAsked = passwordFile == nil && StandardStream.input.isTerminal
        let password = isAsked ? try Self.ask(for: user) : try Self.firstLine(of: passwordFile)
        guard !password.isEmpty else {
            throw Failure(
                (passwordFile.map { "\($0.text): line 1: " } ?? "") + "the password is empty",
                advice: "It is the first line of --password-file, or of standard input.")
        }
        return password
    }

    private static func firstLine(of file: FilePath?) throws -> String {
        var reader = try LineReader(file)
        do { guard try reader.advance() else { return "" } } catch let long as LineTooLong {
            throw Failure(
                "\(file?.name ?? "standard input"): the password has more than \(long.limit >> 20) MiB"
            )
        }
        guard let line = String(validating: reader.line.array, as: UTF8.self) else {
            throw Failure(
                (file.map { "\($0.text): line 1: " } ?? "") + "the password is not valid UTF-8")
        }
        return line
    }

    private static func ask(for user: String) throws -> String {
        let first = try read("Password of \(user): ")
        guard try read("The same again: ") == first else {
            throw Failure("the passwords are different")
        }
        return first
    }

    private static func read(_ prompt: String) throws -> String {
        try? StandardStream.error.write(prompt.printable)
        let line = try StandardStream.input.readHidden()
        try? StandardStream.error.write("\n")
        guard let line else { throw Failure("no password was given") }
        return line
    }
}
