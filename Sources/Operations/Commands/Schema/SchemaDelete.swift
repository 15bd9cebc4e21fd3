import Administration
internal import ArgumentParser
internal import Encoding
import SchemaClient
import Syscalls

/// `strom schema delete`.
struct SchemaDelete: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete",
        abstract: "Delete subjects, or a version of one.",
        discussion: """
            A deletion is soft: the schemas keep their ids, and their records can still be
            read. After --permanent they cannot.

            EXAMPLES
              strom schema delete orders-value --schema-version 3
              strom schema delete orders-key orders-value --permanent --if-exists
            """)

    @Argument(help: "The subjects.")
    var subjects: [SubjectName]

    @Option(help: ArgumentHelp("Delete only this version, or the latest.", valueName: "number"))
    var schemaVersion: SchemaVersion?

    @Flag(help: "Remove the schemas for good, also those that are soft-deleted.")
    var permanent = false

    @Flag(help: "If a subject or the version does not exist, succeed.")
    var ifExists = false

    @OptionGroup var consent: LossConsent

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: RegistryOptions

    func validate() throws {
        guard schemaVersion == nil || subjects.count == 1 else {
            throw ValidationError("--schema-version needs exactly one subject.")
        }
    }

    func run() throws {
        let client = try options.client(announcing: true)
        guard let schemaVersion else {
            try confirm(only: nil, client)
            return try Each.delete(subjects.map(\.text), dryRun, asJSON: options.json) { subject in
                try exists { try delete(subject, only: nil, client) }
            }
        }
        let subject = subjects[0].text
        var number = schemaVersion.number
        let existed = try exists {
            // Resolves "latest" to a number first, so that a retried request cannot delete a second version.
            number = try number ?? client.versions(of: subject, deleted: false).max()
            guard let number else { throw Failure("the subject \(subject) has no versions") }
            try confirm(only: number, client)
            try delete(subject, only: number, client)
        }
        guard !options.json else {
            return try Output.print(.array(existed ? [JSON(number ?? 0)] : []))
        }
        let version = number.map { "version \($0)" } ?? "the latest version"
        try Output.print([
            "\(subject): \(version) \(existed ? dryRun.words("deleted") : "does not exist")"
        ])
    }

    private func confirm(only version: Int?, _ client: RegistryClient) throws {
        try consent.obtain(dryRun) {
            subjects.map {
                Loss(deleting: $0.text, only: version, isPermanent: permanent, in: client)
            }
        }
    }

    private func delete(_ subject: String, only version: Int?, _ client: RegistryClient) throws {
        guard dryRun.isOn else {
            return try client.delete(subject, only: version, permanent: permanent)
        }
        let versions: [Int] = try client.versions(of: subject, deleted: permanent)
        // The registry says in its own words that the version is missing.
        if let version, !versions.contains(version) {
            _ = try client.schema(of: subject, version: version)
        }
    }

    /// Runs `delete`, and returns false if its target does not exist and --if-exists allows that.
    ///
    /// Other error responses are thrown as a `Failure`, after which ``Each`` continues with the next subject.
    private func exists(_ delete: () throws -> Void) throws -> Bool {
        do {
            try delete()
            return true
        } catch let error as RegistryError where error.code != nil {
            guard ifExists, error.isMissing else { throw Failure(error) }
            return false
        }
    }
}
