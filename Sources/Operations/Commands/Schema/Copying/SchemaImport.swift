import Administration
internal import ArgumentParser
internal import Encoding
import SchemaClient
import Syscalls

/// `strom schema import`.
struct SchemaImport: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "import",
        abstract: "Copy an export into a registry, with its ids, versions and settings.",
        discussion: """
            If an id or a version stands for another schema in the registry, the command
            lists all such conflicts and changes nothing. It skips what the registry has
            already, so run it again after an interruption, or with a later export.

            Meanwhile the registry has the mode IMPORT, and takes no other new schemas.
            Afterwards it has the settings and modes of the export. The exit code is 1 if
            the registry cannot parse a version, although that is imported too.

            EXAMPLES
              strom schema import schemas.json --dry-run
              strom schema import schemas.json --registry http://new:8081
            """)

    @Argument(help: "The output of `strom schema export`, or - for standard input.")
    var file: FilePath

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: RegistryOptions

    func run() throws {
        let source = try RegistryContents(file: file)
        let copier = try options.copier()
        let target = try copier.contents(with: source.allNames)
        let plan = try ImportPlan(from: source, to: target, isSame: copier.takes)
        guard plan.conflicts.isEmpty else {
            for conflict in plan.conflicts { Notice.print(conflict) }
            throw Failure(
                "nothing was imported, because of \(Count.of(plan.conflicts.count, "conflict"))",
                advice:
                    "Import into an empty registry, or take these entries out of the file. `strom schema config` changes a mode."
            )
        }
        var guids: [RegistryContents.ID: String] = [:]
        for version in target.versions { guids[version.id] = version.guid }
        for (index, step) in plan.steps.enumerated() where !dryRun.isOn {
            do {
                let guid: String? = try copier.perform(step)
                if case .add(let version) = step { guids[version.id] = guid }
            } catch let error as RegistryError {
                let resuming =
                    "The registry may still have the mode IMPORT. The same command goes on from here."
                throw Failure(
                    "cannot \(step): \(error)",
                    advice: index == 0 ? Failure(error).advice : resuming)
            }
        }
        if source.isReadOnly("") {
            Notice.print(
                "the export has a read-only mode; `strom schema config --mode readwrite` ends it")
        }
        let unparsedCount: Int = try dryRun.isOn ? 0 : reportUnparsed(of: source, copier)
        try requireSameGUIDs(of: source, guids)
        try report(plan, of: source)
        guard unparsedCount > 0 else { return }
        throw Failure(
            "all is imported, but the registry cannot parse \(Count.of(unparsedCount, "version"))",
            advice: "Correct each in a new version, and delete the old one.")
    }

    private func report(_ plan: ImportPlan, of source: RegistryContents) throws {
        let steps = plan.steps.map(\.description)
        let presentCount = source.versions.count - plan.newCount
        guard options.json else {
            let summary =
                "\(Count.of(plan.newCount, "version")) \(dryRun.isOn ? "to import" : "imported"), \(presentCount) already there"
            return try Output.print((dryRun.isOn ? steps : []) + [summary])
        }
        try Output.print(
            .object([
                ("new", JSON(plan.newCount)), ("present", JSON(presentCount)),
                ("steps", .array(steps.map(JSON.string))),
            ]))
    }

    /// Names each live version that a producer finds only by sending the stored text, which need not be its own.
    ///
    /// - Returns: their number.
    private func reportUnparsed(of source: RegistryContents, _ copier: RegistryCopier) throws -> Int
    {
        var count: Int = 0
        for version in source.versions where !version.isDeleted {
            guard let problem = try copier.problem(with: version) else { continue }
            Notice.print(
                "producers find \(version.key) only by its exact text; give the others "
                    + "use.schema.id=\(version.id.number) and auto.register.schemas=false. \(problem)"
            )
            count += 1
        }
        return count
    }

    /// A GUID is the hash of a schema's text, so it differs if the registry has the schema in another spelling.
    private func requireSameGUIDs(
        of source: RegistryContents, _ guids: [RegistryContents.ID: String]
    ) throws(Failure) {
        let changes: [String] = source.versions.compactMap { version in
            guard let old = version.guid, let new = guids[version.id], old != new else {
                return nil
            }
            return "\(version.key) has the GUID \(old), but \(new) in the registry"
        }
        guard !changes.isEmpty else { return }
        for change in changes { Notice.print(change) }
        throw Failure(
            "\(dryRun.isOn ? "all can be" : "all is") imported, but records that name such a GUID of the export in a header cannot be read",
            advice:
                "Import into an empty registry. If no record has such a header, take the members guid out of the file."
        )
    }
}
