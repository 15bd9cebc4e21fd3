import ObjectStorage
package import Spooling

extension Spool {
    /// Moves the bytes that a file has in memory to the disk.
    func keep(tailOf body: inout SpooledFile) throws(LakeError) {
        do throws(SpoolError) { try take(from: &body) } catch { throw .permanent("\(error)") }
    }
}

extension SpooledFile: ObjectBody {}
