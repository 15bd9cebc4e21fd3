import Encoding
import Security

/// A subject or a context, as `/config` and `/mode` read and change it.
struct Scope {
    private let state: RegistryState
    private let call: Call
    private let subject: Subject

    init(_ call: Call, _ state: RegistryState) {
        self.state = state
        self.call = call
        subject = call.subject
    }

    func config() throws(RegistryResponse) -> RegistryResponse {
        let effective = state.settings.config(for: subject)
        let own = state.settings.configs[subject] ?? (isTop ? .empty : nil)
        guard let config = call.has("defaultToGlobal") ? effective : own else {
            throw notConfigured(40408, "compatibility")
        }
        let shown = call.isVerbatim ? config : config.completed(with: effective.level)
        return RegistryResponse(.object(shown.members))
    }

    func putConfig(_ change: inout Change) throws(RegistryResponse) -> RegistryResponse {
        let config = try (state.settings.configs[subject] ?? .empty).updated(by: call.body())
        guard subject.isValid else { throw .invalidSubject(subject) }
        try state.settings.checkWritable(subject)
        // An alias redirects other principals' changes, made with their permissions, to its target.
        if let alias = config["alias"]?.string, !alias.isEmpty,
            alias != state.settings.configs[subject]?["alias"]?.string
        {
            try call.require(.alterConfigs, on: Subject(alias, in: subject.context))
        }
        try change.put(.config(subject), config.members)
        return RegistryResponse(config.updateAnswer)
    }

    /// Answers with the configuration that is deleted.
    func deleteConfig(_ change: inout Change) throws(RegistryResponse) -> RegistryResponse {
        let exists = state.settings.configs[subject] != nil
        guard exists || isTop else { throw .noSubject(subject) }
        try state.settings.checkWritable(subject)
        if exists { try change.remove(.config(subject)) }
        return try config()
    }

    func mode() throws(RegistryResponse) -> RegistryResponse {
        let effective = state.settings.mode(for: subject)
        let own = state.settings.modes[subject] ?? (isTop && !call.isVerbatim ? effective : nil)
        guard let mode = call.has("defaultToGlobal") ? effective : own else {
            throw notConfigured(40409, "mode")
        }
        return Self.answer(mode)
    }

    /// Sets the mode, or deletes it if the body has none.
    func putMode(_ change: inout Change) throws(RegistryResponse) -> RegistryResponse {
        let name = try Shape.text().tidied(call.body()["mode"], name: "mode")?.string
        guard subject.isValid else { throw .invalidSubject(subject) }
        guard let name else {
            if state.settings.modes[subject] != nil { try change.remove(.mode(subject)) }
            return RegistryResponse(.object([]))
        }
        guard let mode = Mode(rawValue: name.uppercased()) else {
            throw RegistryResponse(
                error: 42204,
                "Invalid mode. Valid values are READWRITE, READONLY, READONLY_OVERRIDE and IMPORT.")
        }
        // An import chooses its ids, which all subjects share. Importing the highest id would block all
        // further registrations.
        if mode == .importing { try call.require(.alterConfigs, on: subject.context) }
        if mode == .importing, state.settings.mode(for: subject) != .importing, !call.has("force") {
            try clearForImport(&change)
        }
        try change.put(.mode(subject), [("mode", .string(mode.rawValue))])
        return Self.answer(mode)
    }

    /// Answers with the mode that is deleted; `recursive` also deletes those of a context's subjects.
    func deleteMode(_ change: inout Change) throws(RegistryResponse) -> RegistryResponse {
        let own = state.settings.modes[subject]
        let isRecursive = call.has("recursive")
        guard own != nil || isTop || isRecursive else { throw .noSubject(subject) }
        if isRecursive, subject.isContext {
            let inner = state.settings.modes.keys.filter { !$0.isContext && $0.context == subject }
            for other in inner.sorted() {
                try call.require(.alterConfigs, on: other)
                try change.remove(.mode(other))
            }
        }
        if own != nil { try change.remove(.mode(subject)) }
        return Self.answer(own ?? state.settings.mode(for: subject))
    }

    /// Whether it has settings even if none are stored.
    private var isTop: Bool { subject == .defaultContext || subject == .global }

    /// An import needs an empty scope, from which soft-deleted versions are removed for good.
    private func clearForImport(_ change: inout Change) throws(RegistryResponse) {
        let versions = state.subjects(under: subject).sorted().flatMap {
            state.table.versions(of: $0)
        }
        guard versions.allSatisfy(\.isDeleted) else {
            throw RegistryResponse(error: 42205, "Cannot import since found existing subjects")
        }
        for version in versions.reversed() {
            try call.require(.delete, on: version.subject)
            guard state.table.referrers(of: version.key).isEmpty else {
                throw .referenced(version.key)
            }
            try change.remove(.schema(version.key))
        }
    }

    private func notConfigured(_ code: Int, _ setting: String) -> RegistryResponse {
        RegistryResponse(
            error: code, "Subject '\(subject)' does not have subject-level \(setting) configured")
    }

    private static func answer(_ mode: Mode) -> RegistryResponse {
        RegistryResponse(.object([("mode", .string(mode.rawValue))]))
    }
}
