import Commands
import Syscalls

/// A user in a ``Declaration``, with the place of its password; the password is read only when it is set.
struct DeclaredUser {
    /// Where a password is.
    enum Secret {
        case variable(String)
        case file(FilePath)
    }

    let name: String
    var secret: Secret?
    var source: DocumentValue?

    /// Nil if the file names no place.
    func password() throws -> String? {
        switch secret {
        case .variable(let variable)?:
            if let value = Environment.value(of: variable), !value.isEmpty { return value }
            throw Failure("the variable of password_env for user \(name) is empty or not set")
        case .file(let path)?: return try PasswordInput.password(in: path)
        case nil: return nil
        }
    }
}

extension DeclaredUser {
    /// Reads a name, or a mapping; a file's path begins at `folder`.
    init(_ item: DocumentValue, in folder: String) throws {
        guard case .members = item.content else {
            self.init(name: try item.name("a user"), source: item)
            return
        }
        let members: [String: DocumentValue] = try item.members(
            of: "a user", known: ["name", "password_env", "password_file"])
        guard let name = try members["name"]?.name("name") else {
            throw item.failure("the user has no name")
        }
        let secrets: [Secret?] = [
            try members["password_env"].map { .variable(try $0.name("password_env")) },
            try members["password_file"].map { .file(try $0.path("password_file", in: folder)) },
        ]
        guard secrets.contains(where: { $0 == nil }) else {
            throw item.failure("a user cannot have both password_env and password_file")
        }
        self.init(name: name, secret: secrets.compactMap(\.self).first, source: item)
    }
}
