/* The collations of MariaDB 10.11 to 12.3, as ranges of their numbers. */
#include "certification/traits/collation.h"

#include <stddef.h>
#include <stdint.h>

#define NO_PAD 1024     /* added to the number of the collation that pads */
#define MYSQL_FIRST 255 /* utf8mb4_0900_*, none of which pads */
#define MYSQL_LAST 323
/* The lowest bits of a uca1400 collation's number are its options. */
#define UCA1400_FIRST 2048
#define UCA1400_LAST 4095
#define UCA1400_LEVELS 3u
#define UCA1400_NO_PAD 4u

/* The first match counts. */
static const struct range {
    uint16_t first, last;
    enum ls_space space;
} ranges[] = {
    {2, 2, LS_SPACE_NONE}, /* latin2_czech_cs */
    {LS_COLLATION_BINARY, LS_COLLATION_BINARY, LS_SPACE_NONE},
    /* latin7, cp1250_czech_cs */
    {20, 20, LS_SPACE_2C},
    {41, 42, LS_SPACE_30},
    {34, 34, LS_SPACE_82_01},
    /* Unicode: general_ci, and _bin of two bytes */
    {33, 33, LS_SPACE_0020},
    {35, 35, LS_SPACE_0020},
    {45, 45, LS_SPACE_0020},
    {54, 54, LS_SPACE_0020},
    {56, 56, LS_SPACE_0020},
    {60, 60, LS_SPACE_0020},
    {83, 83, LS_SPACE_0020},
    {90, 90, LS_SPACE_0020},
    {159, 159, LS_SPACE_0020},
    {223, 223, LS_SPACE_0020},
    {579, 579, LS_SPACE_0020},
    /* Unicode: _bin of three bytes */
    {46, 46, LS_SPACE_000020},
    {55, 55, LS_SPACE_000020},
    {61, 62, LS_SPACE_000020},
    {309, 309, LS_SPACE_000020},
    {611, 611, LS_SPACE_000020},
    /* the other character sets */
    {1, 99, LS_SPACE_20},
    /* unicode_520_ci, myanmar_ci */
    {123, 123, LS_SPACE_020A},
    {150, 150, LS_SPACE_020A},
    {182, 182, LS_SPACE_020A},
    {214, 214, LS_SPACE_020A},
    {246, 246, LS_SPACE_020A},
    {577, 577, LS_SPACE_020A},
    {609, 609, LS_SPACE_020A},
    {641, 641, LS_SPACE_020A},
    {673, 673, LS_SPACE_020A},
    {737, 737, LS_SPACE_020A},
    /* thai_520_w2 */
    {578, 578, LS_SPACE_020A_LEVELS},
    {610, 610, LS_SPACE_020A_LEVELS},
    {642, 642, LS_SPACE_020A_LEVELS},
    {674, 674, LS_SPACE_020A_LEVELS},
    {738, 738, LS_SPACE_020A_LEVELS},
    /* unicode_ci and its languages */
    {101, 124, LS_SPACE_0209},
    {128, 151, LS_SPACE_0209},
    {160, 183, LS_SPACE_0209},
    {192, 215, LS_SPACE_0209},
    {224, 247, LS_SPACE_0209},
    {576, 576, LS_SPACE_0209},
    {608, 608, LS_SPACE_0209},
    {640, 640, LS_SPACE_0209},
    {672, 672, LS_SPACE_0209},
    {736, 736, LS_SPACE_0209},
    /* utf8mb4_0900 */
    {255, 277, LS_SPACE_0209},
    {278, 305, LS_SPACE_0209_LEVELS},
};

/* Users give their own collations the free numbers above NO_PAD. */
static bool has_no_pad_twin(unsigned number)
{
    static const uint8_t twins[][2] = {
        {1, 1},     {3, 4},     {6, 13},    {16, 16},   {18, 19},   {22, 22},   {24, 26},
        {28, 28},   {30, 30},   {32, 33},   {35, 41},   {43, 43},   {45, 47},   {50, 51},
        {53, 62},   {64, 75},   {77, 93},   {95, 98},   {101, 101}, {123, 123}, {128, 128},
        {150, 150}, {160, 160}, {182, 182}, {192, 192}, {214, 214}, {224, 224}, {246, 246}};

    for (size_t i = 0; i < sizeof(twins) / sizeof(twins[0]); i++) {
        if (number >= twins[i][0] && number <= twins[i][1]) {
            return true;
        }
    }
    return false;
}

static unsigned padding_twin(unsigned number)
{
    return number >= NO_PAD && has_no_pad_twin(number - NO_PAD) ? number - NO_PAD : number;
}

struct ls_collation ls_collation_of(unsigned number)
{
    if (number >= UCA1400_FIRST && number <= UCA1400_LAST) {
        return (struct ls_collation){(number & UCA1400_LEVELS) != 0 ? LS_SPACE_0209_LEVELS
                                                                    : LS_SPACE_0209,
                                     (number & UCA1400_NO_PAD) == 0};
    }
    unsigned base = padding_twin(number);
    bool pads = number < NO_PAD && (number < MYSQL_FIRST || number > MYSQL_LAST);

    for (size_t i = 0; i < sizeof(ranges) / sizeof(ranges[0]); i++) {
        if (base >= ranges[i].first && base <= ranges[i].last) {
            return (struct ls_collation){ranges[i].space, pads};
        }
    }
    return (struct ls_collation){LS_SPACE_UNKNOWN, true};
}

bool ls_collation_is_utf8(unsigned number)
{
    static const uint16_t utf8[][2] = {{33, 33},   {45, 46},   {83, 83},    {192, 247},
                                       {255, 323}, {576, 611}, {2048, 2559}};
    unsigned base = padding_twin(number);

    for (size_t i = 0; i < sizeof(utf8) / sizeof(utf8[0]); i++) {
        if (base >= utf8[i][0] && base <= utf8[i][1]) {
            return true;
        }
    }
    return false;
}
