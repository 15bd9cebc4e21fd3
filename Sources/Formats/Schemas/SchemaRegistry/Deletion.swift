import Encoding

/// Decides the deletion of a version, a subject or a context.
struct Deletion {
    private let state: RegistryState
    private let call: Call
    private let subject: Subject
    private let versions: [Version]
    private let isPermanent: Bool

    private static let advice = "Set permanent=true to delete permanently"

    init(_ call: Call, _ state: RegistryState) {
        self.state = state
        self.call = call
        subject = call.subject
        versions = state.table.versions(of: subject)
        isPermanent = call.has("permanent")
    }

    /// Answers with the number of the version.
    func deleteVersion(_ change: inout Change) throws(RegistryResponse) -> RegistryResponse {
        let number = try call.number()
        guard !versions.isEmpty else { throw .noSubject(subject) }
        let key = Version.Key(subject: subject, number: number)
        guard var version = number == -1 ? state.table.latest(of: subject) : state.table[key] else {
            throw .noVersion(number)
        }
        let name = "Subject '\(subject)' Version \(version.number)"
        guard isPermanent || !version.isDeleted else {
            throw RegistryResponse(error: 40406, "\(name) was soft deleted. \(Self.advice)")
        }
        try state.settings.checkWritable(subject)
        guard !state.table.referrers(of: version.key).contains(where: holds) else {
            throw .referenced(version.key)
        }
        if isPermanent {
            guard version.isDeleted else { throw Self.notSoftDeleted(40407, name) }
            try remove([version], &change)
        } else {
            version.isDeleted = true
            try change.put(version)
        }
        return RegistryResponse(JSON(version.number))
    }

    /// Answers with the numbers of the versions.
    func deleteSubject(_ change: inout Change) throws(RegistryResponse) -> RegistryResponse {
        guard let last = versions.last else { throw .noSubject(subject) }
        let affected = versions.filter(holds)
        guard !affected.isEmpty else {
            // The space after the period is missing in the messages of Confluent and Karapace too.
            throw RegistryResponse(
                error: 40404, "Subject '\(subject)' was soft deleted.\(Self.advice)")
        }
        try state.settings.checkWritable(subject)
        for version in affected {
            let referrers = state.table.referrers(of: version.key)
            guard !referrers.contains(where: { holds($0) && $0.subject != subject }) else {
                throw .referenced(version.key)
            }
            guard version.isDeleted == isPermanent else {
                throw Self.notSoftDeleted(40405, "Subject '\(subject)'")
            }
        }
        if isPermanent {
            try remove(affected, &change)
        } else {
            // Compaction keeps only the last of these records, so it must cover what earlier ones have deleted.
            try change.put(.deleteSubject(subject), [("version", JSON(last.number))])
        }
        return RegistryResponse(.array(affected.map { JSON($0.number) }))
    }

    /// Removes an empty context from the list of contexts, but keeps its highest id.
    func deleteContext(_ change: inout Change) throws(RegistryResponse) -> RegistryResponse {
        guard !state.table.contexts.contains(subject) else {
            throw RegistryResponse(
                error: 42211, "The specified context '\(subject.contextName)' is not empty.")
        }
        if state.declaredContexts.contains(subject) { try change.remove(.context(subject)) }
        return RegistryResponse(status: 204, body: [])
    }

    /// Whether a version counts for this deletion; a soft deletion ignores versions that are soft-deleted already.
    private func holds(_ version: Version) -> Bool { isPermanent || !version.isDeleted }

    /// Removes versions, the newest first, because they may refer to older ones.
    ///
    /// The subject's settings are removed with its last version.
    private func remove(_ affected: [Version], _ change: inout Change) throws(RegistryResponse) {
        for version in affected.dropFirst().reversed() { try change.remove(.schema(version.key)) }
        if affected.count == versions.count {
            // The settings are removed before that version, so that an interrupted request can be repeated.
            if state.settings.configs[subject] != nil { try change.remove(.config(subject)) }
            if state.settings.modes[subject] != nil { try change.remove(.mode(subject)) }
        }
        try change.remove(.schema(affected[0].key))
    }

    private static func notSoftDeleted(_ code: Int, _ name: String) -> RegistryResponse {
        RegistryResponse(
            error: code, "\(name) was not deleted first before being permanently deleted")
    }
}
