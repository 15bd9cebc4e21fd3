import Configuration
import Syscalls

/// The properties of a client for one cluster, under a name.
struct Profile {
    let name: String
    let path: String
    let properties: ClientProperties
}

/// A user's profiles: a folder with a properties file for each, and the file `current` with a name.
struct ProfileStore {
    /// Nil if no variable says where the user's home is.
    private let directory: String?
    private let nameOfVariable: String?

    private static let suffix = ".properties"

    init(variables: [String: String]) {
        let set = variables.filter { !$0.value.isEmpty }
        // By the XDG Base Directory Specification, a relative path does not count.
        let configured = set["XDG_CONFIG_HOME"].flatMap { $0.hasPrefix("/") ? $0 : nil }
        directory = (configured ?? set["HOME"].map { "\($0)/.config" }).map {
            "\($0)/strom/profiles"
        }
        nameOfVariable = variables["STROM_PROFILE"]
    }

    /// The store of the user who runs the command.
    init() { self.init(variables: Environment.all()) }

    /// The names of all profiles, in order.
    func names() throws(Failure) -> [String] {
        guard let directory, FileSystem.exists(directory) else { return [] }
        let files = try attempt("read \(directory)") { try FileSystem.list(directory) }
        return files.map(\.name).filter { $0.hasSuffix(Self.suffix) }
            .map { String($0.dropLast(Self.suffix.count)) }.filter(Self.isName).sorted()
    }

    /// The name of STROM_PROFILE, or else that of `strom profile use`; an empty variable chooses none.
    func chosenName() throws(Failure) -> String? {
        if let nameOfVariable { return nameOfVariable.isEmpty ? nil : nameOfVariable }
        return try currentName()
    }

    /// Names the variables of this shell that take precedence over the profile of `strom profile use`.
    func printOverrides() {
        for variable in ["STROM_BOOTSTRAP", "STROM_PROFILE", "STROM_REGISTRY"]
        where Environment.value(of: variable) != nil {
            Notice.print("\(variable) is set in this shell, and takes precedence")
        }
    }

    /// The name that is given, or else the chosen one; without either it throws.
    func name(given: String?) throws(Failure) -> String {
        if let given { return given }
        if let chosen = try chosenName() { return chosen }
        throw Failure(
            "no profile is named, and none is in use", advice: "`strom profile list` shows all.")
    }

    /// Whether there is a profile of this name.
    func has(_ name: String) throws(Failure) -> Bool { FileSystem.exists(try path(of: name)) }

    /// Reads a profile.
    func profile(named name: String) throws(Failure) -> Profile {
        let path = try existingPath(of: name)
        let properties = try ClientProperties(file: FilePath(argument: path), given: [])
        return Profile(name: name, path: path, properties: properties)
    }

    /// Creates or replaces a profile, which only its owner can read.
    func save(_ values: [String: String], as name: String) throws(Failure) {
        let lines = values.keys.sorted().map { key in
            "\(Self.escaped(key, also: " =:#!"))=\(Self.escaped(values[key] ?? ""))\n"
        }
        try write(lines.joined(), to: try path(of: name))
    }

    /// Makes a profile the current one, or with nil none.
    func use(_ name: String?) throws(Failure) {
        let marker = try folder() + "/current"
        guard let name else {
            return try attempt("delete \(marker)") { try FileSystem.remove(marker) }
        }
        _ = try existingPath(of: name)
        try write(name + "\n", to: marker)
    }

    /// Deletes a profile; if it was the current one, there is none afterwards.
    func delete(_ name: String) throws(Failure) {
        let path = try existingPath(of: name)
        if try currentName() == name { try use(nil) }
        try attempt("delete \(path)") { try FileSystem.remove(path) }
    }

    private func currentName() throws(Failure) -> String? {
        guard let directory, FileSystem.exists("\(directory)/current"),
            let marker = FilePath(argument: "\(directory)/current")
        else { return nil }
        let name = trimmed(try TextFile.text(of: marker, within: .settings))
        return name.isEmpty ? nil : name
    }

    private func folder() throws(Failure) -> String {
        guard let directory else {
            throw Failure("there is no place for profiles", advice: "Set HOME or XDG_CONFIG_HOME.")
        }
        return directory
    }

    private func path(of name: String) throws(Failure) -> String {
        guard Self.isName(name) else {
            throw Failure(
                "\"\(name)\" is not the name of a profile",
                advice: "A name has up to 100 of a-z, A-Z, 0-9, '.', '_' and '-', "
                    + "and begins with a letter or a digit.", exitCode: ExitStatus.usage)
        }
        return try folder() + "/" + name + Self.suffix
    }

    func existingPath(of name: String) throws(Failure) -> String {
        guard try has(name) else {
            let near = nearest(to: name, among: try names()).map { "Did you mean \($0)? " } ?? ""
            throw Failure(
                "profile \(name) does not exist", advice: near + "`strom profile list` shows all.")
        }
        return try path(of: name)
    }

    private static func isName(_ name: String) -> Bool {
        guard let first = name.first, first.isLetter || first.isNumber else { return false }
        return name.count <= 100
            && name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "._-".contains($0)) }
    }

    private func write(_ text: String, to path: String) throws(Failure) {
        let directory = try folder()
        try attempt("write \(path)") {
            try FileSystem.makeDirectories(directory)
            try FileSystem.makePrivate(directory)
            try FileSystem.writeSecret(path, Array(text.utf8))
        }
    }

    private func attempt<Value>(_ action: String, _ body: () throws -> Value) throws(Failure)
        -> Value
    {
        do { return try body() } catch { throw Failure("cannot \(action): \(error)") }
    }

    /// The text as a properties file has it; `also` are further characters that need a backslash.
    private static func escaped(_ text: String, also: String = "") -> String {
        var result = text.unicodeScalars.first == " " && also.isEmpty ? "\\" : ""
        for scalar in text.unicodeScalars {
            switch scalar {
            case "\n": result += "\\n"
            case "\r": result += "\\r"
            case "\t": result += "\\t"
            case "\u{c}": result += "\\f"
            default:
                if scalar == "\\" || also.unicodeScalars.contains(scalar) { result += "\\" }
                result.unicodeScalars.append(scalar)
            }
        }
        return result
    }
}
