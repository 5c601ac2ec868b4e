// RenderTable: prints a table like etcdctl's -w table: centred headings, cells aligned right.
#pragma once

#include <string>
#include <vector>

#include "ctl/output/format.h"
#include "foundation/base/result.h"

namespace quorate::ctl::output {

// Every row must have as many cells as there are headings. Headings are printed in capitals. A cell
// of more than thirty characters is broken between words. The text ends with a newline.
std::string RenderTable(const std::vector<std::string>& headings,
                        const std::vector<std::vector<std::string>>& rows);

// Prints rows in the format that the user chose: a table, `json`, or lines with ", " between the
// cells; there, an empty last cell is left out. Errors: kUnimplemented for the other formats.
Result<std::string> PrintRows(const Style& style, const std::vector<std::string>& headings,
                              const std::vector<std::vector<std::string>>& rows,
                              const std::string& json);

}  // namespace quorate::ctl::output
