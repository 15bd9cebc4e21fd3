import Encoding

/// Which changes a subject or a context takes.
enum Mode: String, Sendable {
    case readWrite = "READWRITE"
    case readOnly = "READONLY"
    /// Read-only, whatever narrower scopes say.
    case readOnlyOverride = "READONLY_OVERRIDE"
    /// New versions come with their id, and are not checked for compatibility.
    case importing = "IMPORT"
}

/// The configurations and modes of subjects and contexts.
struct Settings: Sendable {
    var configs: [Subject: Config] = [:]
    var modes: [Subject: Mode] = [:]

    /// What holds for a subject: each member comes from the narrowest scope that sets it.
    func config(for subject: Subject) -> Config {
        Self.scopes(of: subject).compactMap { configs[$0] }.reduce(.usual) { $0.overridden(by: $1) }
    }

    /// The mode that holds for a subject.
    func mode(for subject: Subject) -> Mode {
        let found = Self.scopes(of: subject).compactMap { modes[$0] }
        return found.contains(.readOnlyOverride) ? .readOnlyOverride : found.last ?? .readWrite
    }

    /// The subject that a name stands for.
    func resolvingAlias(_ subject: Subject) -> Subject {
        guard let alias = configs[subject]?["alias"]?.string, !alias.isEmpty, !subject.isContext
        else { return subject }
        return Subject(alias, in: subject.context)
    }

    /// Refuses a change of a subject that is read-only.
    func checkWritable(_ subject: Subject) throws(RegistryResponse) {
        guard [.readWrite, .importing].contains(mode(for: subject)) else {
            throw .notPermitted(subject, "is in read-only mode")
        }
    }

    /// The scopes whose settings apply to a subject, the widest first.
    private static func scopes(of subject: Subject) -> [Subject] {
        [.global, subject.context, subject]
    }
}
